// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Where a CLUSTERSCAN goes on: `who-{tag}-position`, as in Valkey.
///
/// Clients treat it like a key, so it reaches the node that has the slot of the tag. The position
/// is one in the table of that slot, and means something only to the node that gave it. `who` tells
/// which one that was; any other node restarts the scan of the slot.
///
/// A slot that is being migrated key by key is read twice: first what its owner still has, then
/// what the other node has. As keys move only in this direction, none is missed. `who` records the
/// progress:
///
/// ```
///   0                      the slot has not been begun
///   source                 position at `source`, which has all keys
///   source.move            position at `source`, which is moving the slot away
///   source.move.           all that `source` had is read
///   source.move.reader     position at `reader`, to which the slot is being moved
/// ```
///
/// If the migration is cancelled, keys come back, so the owner restarts the scan of the slot.
///
/// @param source fingerprint of the node that gave the position, or of the one that migrates the
///     slot
/// @param move identifies the migration of this slot, or empty when it is not being migrated
/// @param reader fingerprint of that node, or empty when it has not begun; null as long as the source is being read
record ClusterCursor(String source, String move, @Nullable String reader, int slot, long position) {
    private static final RespError INVALID = RespError.of("ERR Invalid cursor");
    private static final String NOBODY = "0";
    private static final int WHO_PARTS = 3;

    /// A longer cursor was not written by a Dunlin node.
    private static final int WHO_CHARS_MAX = 64;

    /// {@return the beginning of a slot that another node may have}
    static ClusterCursor startOf(int slot) {
        return new ClusterCursor(NOBODY, "", null, slot, 0);
    }

    /// {@return the cursor in an argument}
    ///
    /// @throws CommandException when it is none
    static ClusterCursor parse(Args args, int argument) {
        String[] parts = args.text(argument).split("-", -1);
        if (parts.length != 3 || !parts[2].matches("[0-9]{1,18}")) {
            throw new CommandException(INVALID);
        }
        int slot = args.slot(argument);
        String[] who = parts[0].split("\\.", WHO_PARTS);
        if (parts[0].length() > WHO_CHARS_MAX || (who.length > 1 && who[1].isEmpty())) {
            return startOf(slot);
        }
        return new ClusterCursor(
                who[0],
                who.length > 1 ? who[1] : "",
                who.length == WHO_PARTS ? who[2] : null,
                slot,
                Long.parseLong(parts[2]));
    }

    /// {@return the same at another position}
    ClusterCursor at(long next) {
        return new ClusterCursor(source, move, reader, slot, next);
    }

    /// {@return the fingerprint of the node whose position this is}
    String owner() {
        return reader == null ? source : reader;
    }

    @Override
    public String toString() {
        String who = source;
        if (!move.isEmpty()) {
            who += "." + move + (reader == null ? "" : "." + reader);
        }
        return who + "-{" + SlotTags.of(slot) + "}-" + position;
    }
}
