// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.util.List;

/// Where a `Replay` sends its commands.
public interface Output {
    int ALL_DATABASES = -1;

    record Write(int database, int slot, List<byte[]> command) {}

    /// {@return at most how long the writes are in one request} In CHANGEFEED APPLY, each has two more words.
    static long bytesOf(List<Write> writes) {
        long bytes = 0;
        for (Write write : writes) {
            bytes += RequestLimit.bytesOf(write.command) + 2 * RequestLimit.WORD_OVERHEAD_BYTES;
        }
        return bytes;
    }

    /// Sends commands for one shard, which take effect together.
    default void sendTogether(List<Write> writes) throws IOException {
        for (Write write : writes) {
            send(write.database, write.slot, write.command);
        }
    }

    void send(int database, int slot, List<byte[]> command) throws IOException;

    /// Sends a command that rebuilds a part of a snapshot's key.
    default void rebuild(int database, int slot, List<byte[]> command) throws IOException {
        send(database, slot, command);
    }

    /// {@return what takes the commands of a snapshot's key} By default they pass as they are, which is right only where no client sees them.
    default KeyWriter open(KeyWriter.Key key) throws IOException {
        if (key.existing() == KeyWriter.Existing.REPLACED) {
            rebuild(key.database(), key.slot(), ValueCommands.words("UNLINK", key.name()));
        }
        return command -> rebuild(key.database(), key.slot(), command);
    }

    /// Has one shard run logged commands as a replica would. They take effect together. See [Target#appliesLogs].
    default void apply(List<Write> writes) throws IOException {
        sendTogether(writes);
    }

    default void delete(int database, int slot, byte[] key) throws IOException {
        send(database, slot, ValueCommands.words("UNLINK", key));
    }

    /// Reports a key of a snapshot that is about to be written, and has not expired.
    default void key(int database, int slot, byte[] key) throws IOException {}

    /// Reports the memory of the sketch that is rebuilt next. Its command can be far smaller, because a payload is compressed.
    default void sketch(int slot, long bytes) {}

    /// {@return whether it only checks, so that a value should be examined as the target would}
    default boolean isDryRun() {
        return false;
    }

    /// Reports the Unix time at which the snapshot was saved.
    default void sourceTime(long savedMs) {}

    /// Sends a command without keys to every shard.
    void sendToAll(int database, List<byte[]> command) throws IOException;

    /// Deletes the keys that a database has in these slots.
    void clear(SlotSet slots, int database) throws IOException;
}
