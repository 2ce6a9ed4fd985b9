// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Says which faults may overlap, so that they never destroy the last copy of data. Pure. Thread: any.
///
/// A scope is a path. Two scopes conflict if one contains the other: all nodes contain a shard, and a shard contains its
/// present and future members.
final class Reservations {
    static final String ALL_NODES = "nodes/";
    static final String ALL_OPERATIONS = "operations/";

    /// Only one node at a time may lose its id. If a majority of the voters did, no replica could ever be elected.
    static final String NODE_IDS = "node-ids/";

    /// Only one node at a time has a damaged file.
    static final String DAMAGE = "damage/";

    private final Map<String, String> holders = new HashMap<>();

    static String shard(int shard) {
        return ALL_NODES + "shard-" + shard + "/";
    }

    static String node(int shard, String node) {
        return shard(shard) + node + "/";
    }

    static String clock(String node) {
        return "clocks/" + node + "/";
    }

    static String operation(String id) {
        return ALL_OPERATIONS + id + "/";
    }

    /// {@return the holder of a conflicting scope; empty if `holder` has the scope now}
    synchronized Optional<String> reserve(String scope, String holder) {
        for (Map.Entry<String, String> held : holders.entrySet()) {
            if (held.getKey().startsWith(scope) || scope.startsWith(held.getKey())) {
                return Optional.of(held.getValue());
            }
        }
        holders.put(scope, holder);
        return Optional.empty();
    }

    synchronized void release(String scope) {
        holders.remove(scope);
    }
}
