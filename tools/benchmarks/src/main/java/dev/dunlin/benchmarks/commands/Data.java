// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import java.util.List;
import java.util.Set;

/// What a server contains while a case runs.
///
/// @param name unique within the family
/// @param size the value of `$n`
/// @param keys how often the steps run, each time with another `$k`; [#AS_MANY_AS_SIZE] for `keys=n`
/// @param encoding what OBJECT ENCODING must report, or empty
record Data(
        String family,
        String name,
        int size,
        int keys,
        String encoding,
        Set<Trait> traits,
        List<Step> steps) {
    static final int AS_MANY_AS_SIZE = -1;

    /// A word in the heading of a data set.
    enum Trait {
        /// Its cases also run at ten times the size.
        GROWS,
        /// It needs a server in cluster mode.
        CLUSTER,
        /// A peer that refuses a step is left out.
        NEW
    }

    boolean is(Trait trait) {
        return traits.contains(trait);
    }

    int keyCount() {
        return keys == AS_MANY_AS_SIZE ? size : keys;
    }

    /// {@return the same with another size and number of keys} Its encoding is then unknown.
    Data resized(int newSize, int newKeys) {
        return new Data(
                family, name, newSize, keys == AS_MANY_AS_SIZE ? keys : newKeys, "", traits, steps);
    }
}
