// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aside;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.node.disk.DiskClaim;
import dev.dunlin.node.disk.DiskUse;
import java.util.List;
import java.util.Set;

/// How much a node may set aside. Sizes are bytes.
///
/// Pure.
///
/// @param limitBytes `set-aside-max-size`
public record SetAsideRules(long limitBytes) {
    /// Each copy is a line of INFO.
    static final int COPIES_MAX = 100;

    /// A reset of a lost node, a full sync, the loss of slots and `clusterctl recover` give these reasons, and wait for the copy.
    private static final Set<String> RECOVERY_REASONS =
            Set.of(
                    SetAsideCopy.LOST,
                    SetAsideCopy.REPLACED,
                    SetAsideCopy.CLAIMED,
                    SetAsideCopy.RECOVERY);

    /// What is left for one more copy.
    ///
    /// @param refusal the error for a copy that is larger
    public record Room(long bytes, String refusal) {}

    /// {@return whether the operator has chosen to keep nothing}
    public boolean isOff() {
        return limitBytes == 0;
    }

    /// {@return the room under the limits} Files that exist already need only some room, so they may exceed the limit once.
    Room underLimit(List<SetAsideCopy> kept) {
        if (kept.size() >= COPIES_MAX) {
            return new Room(
                    0,
                    "the node has "
                            + COPIES_MAX
                            + " copies already; delete one with clusterctl set-aside delete");
        }
        long used = kept.stream().mapToLong(SetAsideCopy::bytes).sum();
        return new Room(
                Math.max(0, limitBytes - used),
                "no room under set-aside-max-size "
                        + limitBytes
                        + ", of which "
                        + used
                        + " bytes are in use; raise it, or delete a copy with clusterctl set-aside delete");
    }

    /// {@return what a copy with this reason needs disk space for}
    public static DiskUse diskUse(String reason) {
        return RECOVERY_REASONS.contains(reason) ? DiskUse.RECOVERY : DiskUse.OPTIONAL;
    }

    /// {@return the room for a copy that has yet to be written}
    Room toWrite(List<SetAsideCopy> kept, DiskClaim.Room onDisk) {
        Room room = underLimit(kept);
        return room.bytes() <= onDisk.bytes()
                ? room
                : new Room(
                        onDisk.bytes(),
                        onDisk.shortage()
                                + "; enlarge it, delete a copy with clusterctl set-aside delete, or give the data up with set-aside-max-size 0");
    }
}
