// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.Link;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The links that common partitions drop. The two sides are lists of node names and client groups.
public final class Grudge {
    private Grudge() {}

    /// Cuts the island off from the rest, both ways.
    public static Set<Link> isolate(Collection<String> island, Collection<String> rest) {
        Set<Link> links = new LinkedHashSet<>(deaf(island, rest));
        links.addAll(mute(island, rest));
        return links;
    }

    /// Cuts one way only: the island receives nothing from the rest, but the rest still hears the island.
    public static Set<Link> deaf(Collection<String> island, Collection<String> rest) {
        return oneWay(rest, island);
    }

    /// Cuts one way only: the rest receives nothing from the island, but the island still hears the rest.
    public static Set<Link> mute(Collection<String> island, Collection<String> rest) {
        return oneWay(island, rest);
    }

    /// Cuts the first half of the nodes off from the second half. The node in the middle still reaches both.
    public static Set<Link> bridge(List<String> nodes) {
        int middle = nodes.size() / 2;
        return isolate(nodes.subList(0, middle), nodes.subList(middle + 1, nodes.size()));
    }

    /// Puts the nodes on a ring. Each reaches only as many neighbours as it needs for a majority.
    public static Set<Link> ring(List<String> nodes) {
        int size = nodes.size();
        int reach = (size / 2 + 1) / 2;
        Set<Link> links = new LinkedHashSet<>();
        for (int from = 0; from < size; from++) {
            for (int distance = reach + 1; distance < size - reach; distance++) {
                links.add(new Link(nodes.get(from), nodes.get((from + distance) % size)));
            }
        }
        return links;
    }

    private static Set<Link> oneWay(Collection<String> senders, Collection<String> receivers) {
        Set<Link> links = new LinkedHashSet<>();
        for (String sender : senders) {
            for (String receiver : receivers) {
                if (!sender.equals(receiver)) {
                    links.add(new Link(sender, receiver));
                }
            }
        }
        return links;
    }
}
