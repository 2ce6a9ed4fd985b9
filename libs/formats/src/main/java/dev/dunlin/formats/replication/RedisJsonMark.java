// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/// Marks a JSON command that Redis has logged, because some commands have another result there than in a log of Dunlin
/// (ADR 80).
///
/// The mark is the spelling `jSOn.` in the command's name. It changes no replication offset, other servers ignore it,
/// and it stays with the command in files, streams and archives.
///
/// Thread: stateless.
public final class RedisJsonMark {
    /// The warning for a file with marked commands. The file does not name the version of the module.
    public static final String WARNING =
            "has JSON writes of another server. They get the results of Redis 8.8, which can differ from those of"
                    + " older RedisJSON. To get that server's documents, set 'aof-use-rdb-preamble yes' there,"
                    + " run BGREWRITEAOF while no client writes, and use the new files";

    private static final String PREFIX = "jSOn.";
    private static final byte[] MARKED = PREFIX.getBytes(US_ASCII);
    private static final int LOWER_CASE = 0x20;

    private RedisJsonMark() {}

    /// Marks the name of a command in place.
    ///
    /// @return false if it is no JSON command
    public static boolean put(ByteBuf buffer, int index, int bytes) {
        int dot = MARKED.length - 1;
        boolean json = bytes > MARKED.length && buffer.getByte(index + dot) == '.';
        for (int i = 0; i < dot && json; i++) {
            json = (buffer.getByte(index + i) | LOWER_CASE) == (MARKED[i] | LOWER_CASE);
        }
        if (json) {
            buffer.setBytes(index, MARKED);
        }
        return json;
    }

    public static void put(ReplicatedCommand command) {
        put(command.buffer(), command.index(0), command.length(0));
    }

    /// {@return false if it is no JSON command}
    public static boolean put(List<byte[]> command) {
        return put(Unpooled.wrappedBuffer(command.getFirst()), 0, command.getFirst().length);
    }

    /// {@return the name of a command, for a message}
    public static String without(String name) {
        return name.replace(PREFIX, "JSON.");
    }

    /// {@return whether the name at this address is marked}
    public static boolean isOn(long name, int bytes) {
        boolean marked = bytes > MARKED.length;
        for (int i = 0; i < MARKED.length && marked; i++) {
            marked = Memory.getByte(name + i) == MARKED[i];
        }
        return marked;
    }
}
