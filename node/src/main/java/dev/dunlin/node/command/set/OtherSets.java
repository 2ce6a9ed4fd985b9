// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.support.PickedPlaces;
import dev.dunlin.store.value.collection.SetMember;
import dev.dunlin.store.value.collection.SetValue;
import dev.dunlin.store.value.encoding.PackIndex;
import java.util.Arrays;

/// Looks up members of a command's first set in its other sets, in their order.
///
/// Thread: the node's loop; valid for one command.
final class OtherSets {
    private final SetValue others;
    private final int[] refs;
    private final PackIndex[] indexes;

    /// @param refs the first set and the others; missing keys come last
    OtherSets(CommandContext ctx, int[] refs) {
        this.others = ctx.values().otherSets();
        this.refs = refs;
        this.indexes = new PackIndex[Math.min(refs.length - 1, PackIndex.INPUTS_MAX)];
        Arrays.setAll(indexes, _ -> new PackIndex());
    }

    boolean allContain(SetMember member) {
        for (int i = 1; i < refs.length; i++) {
            if (refs[i] != refs[0] && !contains(i, member)) {
                return false;
            }
        }
        return true;
    }

    boolean anyContains(SetMember member) {
        for (int i = 1; i < refs.length && refs[i] != CommandContext.MISSING; i++) {
            if (contains(i, member)) {
                return true;
            }
        }
        return false;
    }

    /// {@return the members of the first set that none of the others has}
    ///
    /// @param first is opened for that set
    PickedPlaces pickLacking(SetValue first) {
        var picked = new PickedPlaces();
        first.open(refs[0])
                .forEach(member -> {
                    if (!anyContains(member)) {
                        picked.add(member.place());
                    }
                });
        return picked;
    }

    private boolean contains(int set, SetMember member) {
        others.open(refs[set]);
        return set <= indexes.length
                ? others.contains(member, indexes[set - 1])
                : others.contains(member);
    }
}
