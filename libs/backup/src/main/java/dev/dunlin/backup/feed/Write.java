// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.log.LoggedCommand;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One command of the source, and the slots that it changes.
public sealed interface Write {
    int database();

    List<byte[]> words();

    /// A command with keys, or the mark with a receipt of one slot.
    ///
    /// @param slot that of its first key. Only a cluster with one shard logs commands with keys in several
    record OnKeys(int database, int slot, List<byte[]> words) implements Write {}

    /// FLUSHALL, FLUSHDB, SWAPDB, FUNCTION or another mark about receipts, for these slots only.
    record OnSlots(int database, SlotSet slots, List<byte[]> words) implements Write {
        /// {@return FLUSHALL}
        public static OnSlots clear(SlotSet slots) {
            return new OnSlots(0, slots, ValueCommands.words("FLUSHALL"));
        }

        public boolean clearsAllDatabases() {
            return CommandText.name(words).equals("FLUSHALL");
        }

        public boolean clears() {
            return clearsAllDatabases() || CommandText.name(words).equals("FLUSHDB");
        }
    }

    /// {@return a command of a replication stream as a write, or null if it changes no data}
    static @Nullable Write of(int database, List<byte[]> words) {
        String name = CommandText.name(words);
        return switch (LoggedCommand.of(name, words)) {
            case NOTHING, SELECT, SCRIPT -> null;
            case ALL_DATABASES, DATABASE -> new OnSlots(database, SlotSet.ALL, words);
            case FUNCTION -> new OnSlots(database, SlotSet.ALL, CommandText.repeatable(words));
            case SLOTS -> cleared(LoggedCommand.cleared(words));
            case KEYS ->
                    new OnKeys(database, Slot.ofKey(LoggedCommand.firstKey(name, words)), words);
        };
    }

    private static Write cleared(LoggedCommand.Cleared keys) {
        return keys.database() < 0
                ? OnSlots.clear(keys.slots())
                : new OnSlots(keys.database(), keys.slots(), ValueCommands.words("FLUSHDB"));
    }
}
