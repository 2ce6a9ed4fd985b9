// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aside;

import dev.dunlin.base.cluster.SetAsideCopy;
import java.util.List;

/// How much a node may set aside. Sizes are bytes.
///
/// Pure.
///
/// @param limitBytes `set-aside-max-size`
public record SetAsideRules(long limitBytes) {
    /// Each copy is a line of INFO.
    static final int COPIES_MAX = 100;

    /// So much of the disk stays free for the node's other files, or a tenth of a smaller disk.
    private static final long RESERVE_BYTES_MAX = 1L << 30;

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

    /// {@return the room for a copy that has yet to be written}
    Room toWrite(List<SetAsideCopy> kept, long freeBytes, long diskBytes) {
        Room room = underLimit(kept);
        long usable = Math.max(0, freeBytes - Math.min(RESERVE_BYTES_MAX, diskBytes / 10));
        return room.bytes() <= usable
                ? room
                : new Room(
                        usable,
                        "the disk has only "
                                + freeBytes
                                + " bytes free; enlarge it, delete a copy with clusterctl set-aside delete, or give the data up with set-aside-max-size 0");
    }
}
