// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/// Checks a packed hash for duplicate fields. Without any it may be stored as it is.
final class DuplicateFields {
    /// Longer hashes are not checked here. No sensible setting keeps them packed, and unpacking them finds duplicates anyway.
    private static final int PAIRS_MAX = 65_536;

    private DuplicateFields() {}

    static boolean isWorthLooking(PackedElements packed, long elements) {
        return elements / 2 <= PAIRS_MAX && !packed.blob().isNative();
    }

    /// {@return whether a field occurs twice; afterwards `pairs` is at its start again}
    static boolean any(PackedElements pairs) {
        long[] hashes = new long[(int) (pairs.count() / 2)];
        int start = pairs.cursor;
        for (int i = 0; i < hashes.length; i++) {
            pairs.next();
            hashes[i] = pairs.hash();
            pairs.next();
        }
        pairs.cursor = start;
        Arrays.sort(hashes);
        boolean suspect = false;
        for (int i = 1; i < hashes.length && !suspect; i++) {
            suspect = hashes[i - 1] == hashes[i];
        }
        return suspect && anyForSure(pairs, start);
    }

    /// Compares the fields themselves, because equal hashes may be a coincidence, or an attack.
    private static boolean anyForSure(PackedElements pairs, int start) {
        Set<ByteBuffer> seen = new HashSet<>();
        boolean any = false;
        while (!any && pairs.next()) {
            any = !seen.add(pairs.element().view());
            pairs.next();
        }
        pairs.cursor = start;
        return any;
    }
}
