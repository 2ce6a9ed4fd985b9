// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import java.util.BitSet;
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

    /// {@return the same table, but with the owners that `now` names for the `changed` slots}
    public SlotOwners with(BitSet changed, IntFunction<@Nullable NodeId> now) {
        @Nullable NodeId[] copy = owners.clone();
        for (int slot = changed.nextSetBit(0); slot >= 0; slot = changed.nextSetBit(slot + 1)) {
            copy[slot] = now.apply(slot);
        }
        return new SlotOwners(copy);
    }

    /// {@return the primary that `slot` is bound to, or null}
    public @Nullable NodeId owner(int slot) {
        return owners[slot];
    }
}
