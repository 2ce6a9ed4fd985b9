// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.store.keyspace.KeySlot;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntConsumer;

/// Works out what a request with an id does: its slot, whether it may write, and a digest of its commands. For EXEC, those are the
/// queued ones. Receipts store the digest, so it must be the same on every node and in every release.
///
/// Thread: owned by the node's loop.
final class RequestShape {
    static final int NO_SLOT = -1;

    private static final int SHA1_CHARS = 40;

    private final IntConsumer visitKey = this::visitKey;
    private final ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
    private final Args queued;
    private Args visited;

    long digest;
    int slot;
    boolean mayWrite;

    /// Whether Redis would refuse it for lack of memory.
    boolean mayGrow;

    /// @param spare is bound to each queued command in turn
    RequestShape(Args spare) {
        this.queued = spare;
        this.visited = spare;
    }

    /// {@return whether the command is a write, or calls a script that may write}
    static boolean mayWrite(Command command) {
        return command.has(Flag.WRITE)
                || (command.runsScripts() && command.has(Flag.MAY_REPLICATE));
    }

    void measure(Client client, Command command, Args args) {
        digest = Crc64.START;
        slot = NO_SLOT;
        mayWrite = false;
        mayGrow = false;
        add(client.database());
        if (!command.isExec()) {
            add(command, args);
            return;
        }
        add(client.transaction().size());
        for (var cursor = client.transaction().cursor(); cursor.next(queued); ) {
            add(client.transaction().commandAt(cursor), queued);
        }
    }

    private void add(Command command, Args args) {
        mayWrite |= mayWrite(command);
        mayGrow |= command.has(Flag.DENYOOM);
        if (slot == NO_SLOT && command.hasKeys()) {
            visited = args;
            command.forEachKey(args, visitKey);
        }
        add(args.count());
        int first = 1;
        switch (command.name()) {
            case "eval" -> add(sha1(args, first++));
            case "evalsha" -> add(args.bytesAsText(first++, SHA1_CHARS).toLowerCase(Locale.ROOT));
            default -> add(command.name());
        }
        for (int i = first; i < args.count(); i++) {
            add(args.bytes(i));
            digest = Crc64.update(digest, args.address(i), args.bytes(i));
        }
    }

    /// A single server has no slots, but a cluster may load its files.
    private void visitKey(int key) {
        if (slot == NO_SLOT) {
            slot = KeySlot.of(visited.address(key), visited.bytes(key));
        }
    }

    private void add(int value) {
        digest = Crc64.update(digest, number.putInt(0, value).array(), 0, Integer.BYTES);
    }

    private void add(String text) {
        digest = Crc64.update(digest, text.getBytes(ISO_8859_1), 0, text.length());
    }

    private static String sha1(Args args, int script) {
        try {
            MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
            sha1.update(Memory.buffer(args.address(script), args.bytes(script)));
            return HexFormat.of().formatHex(sha1.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }
}
