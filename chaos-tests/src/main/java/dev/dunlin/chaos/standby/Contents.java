// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/// The keys of a cluster or a single server.
///
/// @param digests of each key's value
record Contents(Map<String, String> digests) {
    static Contents of(Cluster cluster) {
        Map<String, String> digests = new HashMap<>();
        for (ChaosNode node : cluster.nodes()) {
            try (NodeProbe probe = cluster.probe(node, Regions.RECOVERY_TIME_MAX)) {
                List<String> keys = items(probe.invoke("KEYS", "*"));
                if (cluster.settings().options().clustered()) {
                    NodeLine own =
                            probe.myself()
                                    .orElseThrow(
                                            () -> new HarnessException(node + " does not answer"));
                    keys =
                            keys.stream()
                                    .filter(key -> own.leads() && own.owns(HashSlot.of(key)))
                                    .toList();
                }
                List<Outcome> replies =
                        probe.invokeAll(
                                keys.stream()
                                        .map(key -> List.of("DEBUG", "DIGEST-VALUE", key))
                                        .toList());
                for (int i = 0; i < keys.size(); i++) {
                    digests.put(keys.get(i), items(replies.get(i)).getFirst());
                }
            }
        }
        return new Contents(digests);
    }

    private static List<String> items(Outcome outcome) {
        if (outcome instanceof Outcome.Ok(Reply.Array(List<Reply> items))) {
            return items.stream().map(Reply::asText).toList();
        }
        throw new HarnessException("cannot read the keys of a node: " + outcome);
    }

    /// {@return the keys that belong to no ledger}
    Contents withoutLedgers() {
        Map<String, String> others = new HashMap<>(digests);
        others.keySet().removeIf(key -> key.contains("ledger"));
        return new Contents(others);
    }

    Optional<String> difference(Contents other) {
        var keys = new TreeSet<>(digests.keySet());
        keys.addAll(other.digests.keySet());
        keys.removeIf(key -> Objects.equals(digests.get(key), other.digests.get(key)));
        return keys.stream().findFirst().map(key -> keys.size() + " keys differ, such as " + key);
    }
}
