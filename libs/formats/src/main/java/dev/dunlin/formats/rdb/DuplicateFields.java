// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/// Checks a packed collection for duplicate fields or members. Without any it may be stored as it is.
final class DuplicateFields {
    /// Longer hashes are not checked here. No sensible setting keeps them packed, and unpacking them finds duplicates anyway.
    private static final int PAIRS_MAX = 65_536;

    /// More probes than this for each field mean that the fields were chosen to collide.
    private static final int PROBES_PER_FIELD = 8;

    private DuplicateFields() {}

    static boolean isWorthLooking(PackedElements packed, long elements) {
        return elements / 2 <= PAIRS_MAX && !packed.blob().isNative();
    }

    static boolean surelyNone(PackedElements packed, int group) {
        return isWorthLooking(packed, packed.count()) && !any(packed, group);
    }

    /// {@return whether a field occurs twice; afterwards `packed` is at its start again}
    ///
    /// @param group how many elements belong to each field, including the field itself
    static boolean any(PackedElements packed, int group) {
        int start = packed.cursor;
        boolean suspect = hashesCollide(packed, group);
        packed.cursor = start;
        boolean any = suspect && anyForSure(packed, group);
        packed.cursor = start;
        return any;
    }

    private static boolean hashesCollide(PackedElements packed, int group) {
        int fields = (int) (packed.count() / group);
        long[] seen = new long[4 * Integer.highestOneBit(fields | 1)];
        int shift = Long.numberOfLeadingZeros(seen.length - 1);
        int probesLeft = PROBES_PER_FIELD * fields;
        while (packed.next()) {
            // 0 marks a free slot.
            long hash = packed.hash() | 1;
            int slot = (int) (hash >>> shift);
            for (; seen[slot] != 0; slot = (slot + 1) & (seen.length - 1)) {
                if (seen[slot] == hash || --probesLeft < 0) {
                    return true;
                }
            }
            seen[slot] = hash;
            skipRest(packed, group);
        }
        return false;
    }

    /// Compares the fields themselves, because equal hashes may be a coincidence, or an attack.
    private static boolean anyForSure(PackedElements packed, int group) {
        Set<ByteBuffer> seen = new HashSet<>();
        while (packed.next()) {
            if (!seen.add(packed.element().view())) {
                return true;
            }
            skipRest(packed, group);
        }
        return false;
    }

    private static void skipRest(PackedElements packed, int group) {
        for (int i = 1; i < group; i++) {
            packed.next();
        }
    }
}
