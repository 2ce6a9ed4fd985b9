// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.OptionalLong;

/// Adds up the memory of the keys that a load deletes from some of a shard's slots. It asks for each key, because a hash tag puts keys of one
/// kind into one slot, and a sample misses the few large ones.
///
/// Thread: the caller's.
final class SlotMemory {
    private static final int KEYS_AT_ONCE = 1024;

    private final Link link;
    private int database;
    private int unanswered;
    private long bytes;
    private boolean held;

    private SlotMemory(Link link) {
        this.link = link;
    }

    /// {@return their memory; empty if the node serves no key of these slots} A key for which the user may not ask counts as nothing.
    static OptionalLong ofReplacedKeys(Target target, Shard shard) throws IOException {
        try (Link link = target.connect(shard)) {
            var memory = new SlotMemory(link);
            target.forEachKey(
                    shard,
                    (database, key) -> {
                        if (!target.kept().contains(Slot.ofKey(key))) {
                            memory.ask(database, key);
                        }
                    });
            memory.readReplies();
            return memory.held ? OptionalLong.empty() : OptionalLong.of(memory.bytes);
        }
    }

    private void ask(int ofKey, byte[] key) throws IOException {
        if (ofKey != database) {
            readReplies();
            link.call("SELECT", ofKey);
            database = ofKey;
        }
        link.send(ValueCommands.words("MEMORY", "USAGE", key));
        if (++unanswered == KEYS_AT_ONCE) {
            readReplies();
        }
    }

    private void readReplies() throws IOException {
        link.flush();
        for (; unanswered > 0; unanswered--) {
            Object reply = link.reply();
            held |=
                    reply instanceof Link.Refusal(String why)
                            && (why.startsWith("LOADING") || why.startsWith("CLUSTERDOWN"));
            bytes += reply instanceof String text && !text.isEmpty() ? Long.parseLong(text) : 0;
        }
    }
}
