// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.EnumMap;
import java.util.Map;
import java.util.StringJoiner;

/// How many values of each type and size one database has, for INFO keysizes. A bucket holds the sizes from one power of two
/// up to the next.
///
/// Thread: owned by the node's loop.
public final class SizeHistograms {
    /// The types that Redis counts, in its order. The size of a string is in bytes, that of the others in elements.
    enum Type {
        STRINGS("strings_sizes"),
        LISTS("lists_items"),
        SETS("sets_items"),
        SORTED_SETS("zsets_items"),
        HASHES("hashes_items");

        private final String field;

        Type(String field) {
            this.field = field;
        }
    }

    private static final String[] UNITS = {"", "K", "M", "G", "T", "P", "E"};
    private static final int BITS_PER_UNIT = 10;

    private final int database;

    /// The counts by the number of bits in the size.
    private final Map<Type, long[]> counts = new EnumMap<>(Type.class);

    SizeHistograms(int database) {
        this.database = database;
    }

    int database() {
        return database;
    }

    void add(Type type, long size) {
        counts.computeIfAbsent(type, _ -> new long[Long.SIZE])[
                Long.SIZE - Long.numberOfLeadingZeros(size)]++;
    }

    public void writeInfo(InfoText text) {
        counts.forEach((type, buckets) -> {
            var line = new StringJoiner(",");
            for (int bits = 0; bits < buckets.length; bits++) {
                if (buckets[bits] > 0) {
                    line.add(lowestSize(bits) + "=" + buckets[bits]);
                }
            }
            text.field("db" + database + "_distrib_" + type.field, line.toString());
        });
    }

    private static String lowestSize(int bits) {
        return bits == 0
                ? "0"
                : (1 << ((bits - 1) % BITS_PER_UNIT)) + UNITS[(bits - 1) / BITS_PER_UNIT];
    }
}
