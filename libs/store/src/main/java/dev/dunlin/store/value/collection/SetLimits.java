// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

/// The limits of a set's compact layouts.
///
/// @param intsetEntries how many integers an intset has at most (`set-max-intset-entries`)
/// @param packedEntries how many members a listpack has at most (`set-max-listpack-entries`)
/// @param packedBytes length of the longest member in a listpack (`set-max-listpack-value`)
public record SetLimits(long intsetEntries, long packedEntries, long packedBytes) {
    /// The defaults of Redis.
    public static final SetLimits DEFAULT = new SetLimits(512, 128, 64);
}
