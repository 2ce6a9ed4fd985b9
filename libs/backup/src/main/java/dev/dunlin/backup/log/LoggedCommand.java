// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.log;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// What a command of an append-only file or a replication stream changes.
public enum LoggedCommand {
    /// No data.
    NOTHING,
    SELECT,
    /// The script cache.
    SCRIPT,
    FUNCTION,
    ALL_DATABASES,
    /// All keys of the selected database.
    DATABASE,
    /// It deletes the keys of some slots: see [#cleared].
    SLOTS,
    /// The keys that it names.
    KEYS;

    /// @param database negative for all databases
    public record Cleared(SlotSet slots, int database) {}

    /// @param name the first word in upper case
    public static LoggedCommand of(String name, List<byte[]> words) {
        return switch (name) {
            // An earlier release logged STOREDCONFIG, after the libraries that it had changed.
            case "PING", "REPLCONF", "PUBLISH", "SPUBLISH", "STOREDCONFIG" -> NOTHING;
            case "SELECT" -> SELECT;
            case "SCRIPT" -> SCRIPT;
            case "FUNCTION" -> FUNCTION;
            case "FLUSHALL", "SWAPDB" -> ALL_DATABASES;
            case "FLUSHDB" -> DATABASE;
            case "CLUSTER" -> CommandText.word(words, 1).equals("FLUSHSLOT") ? SLOTS : KEYS;
            case "STANDBY" -> CommandText.word(words, 1).equals("CLEAR") ? SLOTS : KEYS;
            default -> KEYS;
        };
    }

    /// {@return what a command of [#SLOTS] deletes}
    ///
    /// @throws IllegalArgumentException when it lacks valid slots or a database
    public static Cleared cleared(List<byte[]> words) {
        if (CommandText.name(words).equals("CLUSTER")) {
            int slot = Integer.parseInt(CommandText.word(words, 2));
            return new Cleared(Slot.valid(slot) ? SlotSet.of(slot) : SlotSet.EMPTY, -1);
        }
        int database = Integer.parseInt(CommandText.word(words, 3));
        return new Cleared(SlotSet.parse(new String(words.get(2), US_ASCII)), database);
    }

    /// {@return the databases that a write has as arguments}
    public static List<Integer> namedDatabases(String name, List<byte[]> words) {
        return switch (name) {
            case "SWAPDB" -> numbersFrom(1, words);
            case "MOVE" -> numbersFrom(2, words);
            case "COPY" -> numbersFrom(3, words);
            default -> List.of();
        };
    }

    private static List<Integer> numbersFrom(int first, List<byte[]> words) {
        return words.stream()
                .skip(first)
                .map(word -> new String(word, US_ASCII))
                .filter(word -> word.matches("\\d{1,9}"))
                .map(Integer::valueOf)
                .toList();
    }

    /// {@return the first key of a command of [#KEYS] that a node has logged}
    public static byte[] firstKey(String name, List<byte[]> words) {
        return switch (name) {
            case "BITOP", "MSETEX", "XGROUP", "LMPOP", "ZMPOP", "PFDEBUG" -> words.get(2);
            default -> words.get(1);
        };
    }
}
