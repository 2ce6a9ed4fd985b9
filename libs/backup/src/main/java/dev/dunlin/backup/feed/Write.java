// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One command of the source, and the slots that it changes.
public sealed interface Write {
    int database();

    List<byte[]> words();

    /// A command with keys.
    ///
    /// @param slot that of its first key. Only a cluster with one shard logs commands with keys in several
    record OnKeys(int database, int slot, List<byte[]> words) implements Write {}

    /// FLUSHALL, FLUSHDB, SWAPDB or FUNCTION, for these slots only.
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
        return switch (CommandText.name(words)) {
            case "PING", "REPLCONF", "PUBLISH", "SPUBLISH", "SCRIPT" -> null;
            case "FLUSHALL", "FLUSHDB", "SWAPDB" -> new OnSlots(database, SlotSet.ALL, words);
            case "FUNCTION" -> new OnSlots(database, SlotSet.ALL, CommandText.repeatable(words));
            // Only FLUSHSLOT is logged.
            case "CLUSTER" -> OnSlots.clear(SlotSet.parse(CommandText.word(words, 2)));
            // Only CLEAR is logged, by a cluster that is a standby itself.
            case "STANDBY" ->
                    cleared(
                            SlotSet.parse(new String(words.get(2), US_ASCII)),
                            Integer.parseInt(CommandText.word(words, 3)));
            case "BITOP", "MSETEX", "XGROUP", "LMPOP", "ZMPOP", "PFDEBUG" ->
                    new OnKeys(database, Slot.ofKey(words.get(2)), words);
            default -> new OnKeys(database, Slot.ofKey(words.get(1)), words);
        };
    }

    private static Write cleared(SlotSet slots, int database) {
        return database < 0
                ? OnSlots.clear(slots)
                : new OnSlots(database, slots, ValueCommands.words("FLUSHDB"));
    }
}
