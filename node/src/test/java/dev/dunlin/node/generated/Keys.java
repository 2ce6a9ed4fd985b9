// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import java.util.List;

/// Draws keys. There are few, so commands often get the same key twice. All are in one slot.
///
/// @param families those whose commands the series runs
record Keys(Draw draw, List<String> families) {
    static final String TAG = "{06S}";

    /// The slot of [#TAG]. Walks through the keyspace reach it at once.
    static final String SLOT = "0";

    static boolean is(String word) {
        return word.startsWith(TAG) && !word.contains("*");
    }

    static String family(String key) {
        return key.substring(TAG.length(), key.indexOf(':'));
    }

    /// {@return mostly a key that only this family writes}
    String of(String family) {
        boolean any = family.equals(DataCommand.GENERIC) || draw.percent(3);
        if (family.equals("sorted-set") && draw.percent(8)) {
            // Their unions and intersections take sets too.
            return of("set");
        }
        return TAG + (any ? draw.of(families) : family) + ":" + draw.word("0 0 0 0 1 1 1 2 2 3");
    }
}
