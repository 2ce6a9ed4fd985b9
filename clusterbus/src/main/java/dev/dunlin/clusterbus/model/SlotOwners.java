// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Which node each slot is bound to. Immutable, and shared by all views between two changes.
public final class SlotOwners {
    /// No slot is bound.
    public static final SlotOwners NONE = new SlotOwners(new NodeId[Slot.COUNT]);

    private final @Nullable NodeId[] owners;

    private SlotOwners(@Nullable NodeId[] owners) {
        this.owners = owners;
    }

    /// {@return the same table, but with each `changed` range bound to the owner that `now` names for its first slot}
    public SlotOwners with(List<SlotRange> changed, IntFunction<@Nullable NodeId> now) {
        @Nullable NodeId[] copy = owners.clone();
        for (SlotRange range : changed) {
            Arrays.fill(copy, range.first(), range.last() + 1, now.apply(range.first()));
        }
        return new SlotOwners(copy);
    }

    /// {@return the primary that `slot` is bound to, or null}
    public @Nullable NodeId owner(int slot) {
        return owners[slot];
    }
}
