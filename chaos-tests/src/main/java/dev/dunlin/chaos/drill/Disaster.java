// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import java.util.Locale;
import java.util.stream.IntStream;

/// What a drill destroys.
public enum Disaster {
    // spotless:off
    NODE("a primary is lost", "", 3, 1),
    MACHINE("a machine with two primaries is lost", "", 3),
    ZONE("a zone with two machines and two primaries is lost", "", 3),
    CONTROL_PLANE("the control plane loses its disk", "", 3),
    KEEPERS("two primaries are lost, which are most keepers of a lossless shard", "KEEPERS_LOST", 3),
    MAJORITY("all primaries are lost", "MAJORITY_LOST", 3),
    REPLICAS("all replicas are lost, which are half of the voters", "MAJORITY_LOST", 3),
    CONTROL_MAJORITY("all primaries are lost, and the control plane loses its disk", "MAJORITY_LOST", 3),
    SHARD("both nodes of a shard are lost", "SHARD_LOST", 3),
    TWO_MACHINES("two machines are lost, and with them a majority and a shard", "SHARD_LOST", 3),
    LAST_REPLICA("only one replica is left", "MAJORITY_LOST", 1),
    LAST_PRIMARY("only the primary is left", "MAJORITY_LOST", 1),
    CRASH_ALL("all nodes crash with appendfsync everysec, and restart", "SHARD_STOPPED", 3, 1);
    // spotless:on

    final String description;

    /// The finding that `check` must name first in lossless mode; empty if the cluster must heal by itself.
    final String cause;

    private final boolean hitsThreeShards;
    private final boolean hitsOneShard;

    /// @param shards the sizes of the clusters that it applies to
    Disaster(String description, String cause, int... shards) {
        this.description = description;
        this.cause = cause;
        hitsThreeShards = IntStream.of(shards).anyMatch(count -> count == 3);
        hitsOneShard = IntStream.of(shards).anyMatch(count -> count == 1);
    }

    boolean appliesTo(int shards) {
        return shards == 1 ? hitsOneShard : hitsThreeShards;
    }

    /// {@return its name on the command line}
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
