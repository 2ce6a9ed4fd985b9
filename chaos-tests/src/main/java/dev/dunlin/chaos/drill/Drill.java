// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.run.RunContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// The plan of one drill: where the nodes run, which are lost, and what must follow. Pure.
///
/// A node is its index in `Cluster.nodes()`. Three shards have this layout, in which `n1` to `n3` begin as the primaries:
///
/// ```
/// zone-1: n1 n6     zone-2: n2 n4     zone-3: n3 n5
/// ```
///
/// @param shards 3 with one replica each, or 1 with two
/// @param seed chooses among the equal victims
public record Drill(Disaster disaster, int shards, Durability durability, long seed) {
    static final int ZONES = 3;

    /// How old a candidate's data may be with default settings. A short node timeout must not shorten this.
    private static final long DATA_AGE_MS = 150_000;

    /// {@return every drill, each with this seed}
    public static List<Drill> all(long seed) {
        List<Drill> drills = new ArrayList<>();
        for (Disaster disaster : Disaster.values()) {
            for (int shards : List.of(3, 1)) {
                if (disaster.appliesTo(shards)) {
                    drills.add(new Drill(disaster, shards, Durability.ASYNC, seed));
                    drills.add(new Drill(disaster, shards, Durability.LOSSLESS, seed));
                }
            }
        }
        return drills;
    }

    String name() {
        return disaster.word() + (shards == 1 ? "-1" : "") + (isLossless() ? "-lossless" : "");
    }

    boolean isLossless() {
        return durability == Durability.LOSSLESS;
    }

    public ClusterSettings settings(long nodeTimeoutMs) {
        Map<String, String> directives = new LinkedHashMap<>();
        directives.put("appendonly", "yes");
        directives.put("appendfsync", restartsAtOnce() ? "everysec" : "always");
        directives.put("cluster-voters", "all");
        directives.put("cluster-require-full-coverage", "yes");
        directives.put(
                "cluster-replica-validity-factor",
                Long.toString(Math.max(10, DATA_AGE_MS / nodeTimeoutMs)));
        return new ClusterSettings(shards, nodes() / shards - 1, nodeTimeoutMs, directives)
                .withDurability(durability);
    }

    int zoneOf(int node) {
        return (node % shards + node / shards) % ZONES;
    }

    /// {@return the node's `cluster-announce-location`} A zone has one machine, unless a zone is to be lost.
    String locationOf(int node) {
        int machine = disaster == Disaster.ZONE ? node : zoneOf(node);
        return "zone-" + (zoneOf(node) + 1) + "/machine-" + (machine + 1);
    }

    /// {@return the primaries at the moment of the disaster}
    List<Integer> primaries() {
        if (disaster != Disaster.MACHINE && disaster != Disaster.ZONE) {
            return where(node -> node < shards);
        }
        // Both nodes of the zone lead, and so does the primary of the shard that has no node there.
        return where(node -> zoneOf(node) == first() || node == (first() + 1) % ZONES);
    }

    /// {@return the nodes that are killed}
    List<Integer> victims() {
        return where(node ->
                switch (disaster) {
                    case CONTROL_PLANE -> false;
                    case NODE -> node == first();
                    case MACHINE, ZONE -> zoneOf(node) == first();
                    case KEEPERS -> node == first() || node == (first() + 1) % ZONES;
                    case MAJORITY, CONTROL_MAJORITY -> node < shards;
                    case REPLICAS, LAST_PRIMARY -> node >= shards;
                    case SHARD -> node % shards == first();
                    case TWO_MACHINES -> zoneOf(node) != first();
                    case LAST_REPLICA -> node != 1 + Math.floorMod(seed, 2);
                    case CRASH_ALL -> true;
                });
    }

    boolean restartsAtOnce() {
        return disaster == Disaster.CRASH_ALL;
    }

    boolean losesControlPlane() {
        return disaster == Disaster.CONTROL_PLANE || disaster == Disaster.CONTROL_MAJORITY;
    }

    /// {@return the finding that `check` must name first; empty if the cluster must heal by itself}
    String cause() {
        boolean onlyLossless = disaster == Disaster.KEEPERS || disaster == Disaster.CRASH_ALL;
        return onlyLossless && !isLossless() ? "" : disaster.cause;
    }

    /// {@return the shards of which every node is killed, so that their last writes may be lost in any mode}
    List<Integer> shardsWithoutSurvivor() {
        return IntStream.range(0, shards)
                .filter(shard -> victims().containsAll(where(node -> node % shards == shard)))
                .boxed()
                .toList();
    }

    /// {@return whether a node with this hash tag's slot survives}
    boolean hasSurvivor(String tag) {
        return !shardsWithoutSurvivor().contains(RunContext.slotOf(tag) * shards / HashSlot.COUNT);
    }

    /// {@return whether a copy of this hash tag's slot is left, in memory or in a file}
    boolean hasCopy(String tag) {
        return restartsAtOnce() || hasSurvivor(tag);
    }

    private int first() {
        return Math.floorMod(seed, shards);
    }

    private int nodes() {
        return shards == 1 ? 3 : 6;
    }

    private List<Integer> where(IntPredicate wanted) {
        return IntStream.range(0, nodes()).filter(wanted).boxed().toList();
    }
}
