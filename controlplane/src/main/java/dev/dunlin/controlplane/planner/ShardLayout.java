// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.planner;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.topology.Place;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Assigns nodes to shards so that the copies of each shard are in different zones and on different hosts.
///
/// Thread: the caller's. An instance is used for one call.
public final class ShardLayout {
    /// The nodes of each shard, its primary first.
    private final List<List<HostPort>> shards = new ArrayList<>();

    private final Map<HostPort, Place> known = new HashMap<>();
    private final Function<HostPort, Place> places;

    /// @param shards the nodes of each shard, its primary first; a new shard has none
    public ShardLayout(List<List<HostPort>> shards, Function<HostPort, Place> places) {
        shards.forEach(shard -> this.shards.add(new ArrayList<>(shard)));
        this.places = node -> known.computeIfAbsent(node, places);
    }

    /// {@return the shards, filled up to these sizes} There must be exactly enough `fresh` nodes.
    public List<List<HostPort>> fill(List<Integer> sizes, List<HostPort> fresh) {
        var free = new ArrayList<>(alternating(fresh));
        shards.stream().filter(List::isEmpty).forEach(shard -> shard.add(free.removeFirst()));
        for (int i = 0; !free.isEmpty(); i = (i + 1) % shards.size()) {
            List<HostPort> shard = shards.get(i);
            if (shard.size() < sizes.get(i)) {
                HostPort farthest =
                        Collections.min(
                                free, Comparator.comparingInt(node -> closeness(shard, node)));
                free.remove(farthest);
                shard.add(farthest);
            }
        }
        // Choosing the best replica for one shard after the other can leave the last one with a bad
        // choice.
        return spread(new HashSet<>(fresh));
    }

    /// {@return the shards after they have exchanged these replicas wherever that brings copies farther apart}
    public List<List<HostPort>> spread(Set<HostPort> movable) {
        for (List<HostPort> shard : shards) {
            for (int position = 1; position < shard.size(); position++) {
                if (movable.contains(shard.get(position)) && closeness(shard) > 0) {
                    exchange(shard, position, movable);
                }
            }
        }
        return shards;
    }

    private void exchange(List<HostPort> shard, int position, Set<HostPort> movable) {
        for (List<HostPort> other : shards) {
            for (int theirs = 1;
                    theirs < other.size() && !other.getFirst().equals(shard.getFirst());
                    theirs++) {
                if (movable.contains(other.get(theirs))) {
                    int before = closeness(shard) + closeness(other);
                    shard.set(position, other.set(theirs, shard.get(position)));
                    if (closeness(shard) + closeness(other) < before) {
                        return;
                    }
                    shard.set(position, other.set(theirs, shard.get(position)));
                }
            }
        }
    }

    /// {@return the sum over all pairs of nodes}
    private int closeness(List<HostPort> shard) {
        int sum = 0;
        for (int i = 1; i < shard.size(); i++) {
            sum += closeness(shard.subList(0, i), shard.get(i));
        }
        return sum;
    }

    private int closeness(List<HostPort> shard, HostPort node) {
        int sum = 0;
        for (HostPort member : shard) {
            sum += places.apply(member).closeness(places.apply(node));
        }
        return sum;
    }

    /// {@return the nodes from each zone in turn, and within a zone from each host in turn}
    private List<HostPort> alternating(List<HostPort> nodes) {
        return inTurn(inTurn(nodes, Place::host), Place::zone);
    }

    private List<HostPort> inTurn(List<HostPort> nodes, Function<Place, String> group) {
        var groups = new LinkedHashMap<String, ArrayDeque<HostPort>>();
        nodes.forEach(node ->
                groups.computeIfAbsent(group.apply(places.apply(node)), _ -> new ArrayDeque<>())
                        .add(node));
        var ordered = new ArrayList<HostPort>();
        while (ordered.size() < nodes.size()) {
            groups.values().stream()
                    .filter(queue -> !queue.isEmpty())
                    .forEach(queue -> ordered.add(queue.remove()));
        }
        return ordered;
    }
}
