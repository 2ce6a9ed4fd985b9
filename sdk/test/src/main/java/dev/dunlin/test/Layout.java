// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import dev.dunlin.base.cluster.Slot;
import java.util.List;

/// Which nodes there are at the start: the primaries, then a replica for each in turn.
///
/// @param replicas of each shard
record Layout(boolean clustered, int shards, int replicas) {
    private static final int NODES_MAX = 64;

    Layout {
        if (shards < 1 || replicas < 0 || shards * (replicas + 1L) > NODES_MAX) {
            throw new IllegalArgumentException(
                    "shards must be at least 1 and replicas at least 0, with at most "
                            + NODES_MAX
                            + " nodes in all; got shards="
                            + shards
                            + " replicas="
                            + replicas);
        }
    }

    int nodes() {
        return shards * (replicas + 1);
    }

    /// {@return the nodes.conf of the node at `myself`} Nodes that start from it need not meet each other first.
    String nodesConf(List<Place> places, List<String> ids, int myself) {
        var text = new StringBuilder();
        for (int i = 0; i < nodes(); i++) {
            int shard = i % shards;
            Place place = places.get(i);
            text.append(
                            ids.get(i)
                                    + " "
                                    + ReservedPort.HOST
                                    + ":"
                                    + place.port()
                                    + "@"
                                    + place.busPort())
                    .append(i == myself ? " myself," : " ")
                    .append(i == shard ? "master -" : "slave " + ids.get(shard))
                    .append(" 0 0 " + (shard + 1) + " connected")
                    .append(i == shard ? " " + firstSlot(i) + "-" + (firstSlot(i + 1) - 1) : "")
                    .append('\n');
        }
        return text + "vars currentEpoch " + shards + " lastVoteEpoch 0\n";
    }

    private int firstSlot(int shard) {
        return Math.round((float) shard * Slot.COUNT / shards);
    }
}
