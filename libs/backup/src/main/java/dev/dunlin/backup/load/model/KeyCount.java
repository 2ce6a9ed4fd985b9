// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import dev.dunlin.backup.log.CommandText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A number of keys, and how well it is known.
///
/// @param names those of a few of the keys, escaped and in double quotes
public record KeyCount(long count, Accuracy accuracy, List<String> names) {
    public static final KeyCount UNKNOWN = new KeyCount(0, Accuracy.UNKNOWN, List.of());
    public static final KeyCount NONE = exactly(0);
    public static final int NAME_BYTES_MAX = 64;
    private static final int NAMES_MAX = 5;

    /// From the best to the worst.
    public enum Accuracy {
        EXACT,
        ESTIMATE,
        UNKNOWN
    }

    public static KeyCount exactly(long count) {
        return new KeyCount(count, Accuracy.EXACT, List.of());
    }

    /// {@return a key as [#names] has it}
    public static String nameOf(int database, byte[] key) {
        return CommandText.escaped(key, NAME_BYTES_MAX)
                + (database == 0 ? "" : " in database " + database);
    }

    /// {@return whether it is certain that there is no such key}
    public boolean isNone() {
        return count == 0 && accuracy == Accuracy.EXACT;
    }

    public KeyCount plus(KeyCount other) {
        return new KeyCount(
                count + other.count,
                worse(other.accuracy),
                Stream.concat(names.stream(), other.names.stream()).limit(NAMES_MAX).toList());
    }

    public KeyCount minus(KeyCount other) {
        return new KeyCount(Math.max(0, count - other.count), worse(other.accuracy), List.of());
    }

    public KeyCount estimatedIf(boolean inexact) {
        return inexact ? new KeyCount(count, worse(Accuracy.ESTIMATE), names) : this;
    }

    private Accuracy worse(Accuracy other) {
        return accuracy.compareTo(other) > 0 ? accuracy : other;
    }

    /// Counts keys, and keeps the first names.
    ///
    /// Thread: one.
    public static final class Counter {
        private final List<String> names = new ArrayList<>();
        private long count;

        public void add(int database, byte[] key) {
            if (count++ < NAMES_MAX) {
                names.add(nameOf(database, key));
            }
        }

        public KeyCount total() {
            return times(1);
        }

        /// {@return the total, if each key stands for so many}
        public KeyCount times(long weight) {
            return new KeyCount(count * weight, Accuracy.EXACT, List.copyOf(names))
                    .estimatedIf(weight > 1);
        }
    }
}
