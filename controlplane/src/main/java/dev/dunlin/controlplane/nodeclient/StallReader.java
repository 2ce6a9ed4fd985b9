// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeStall;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks nodes for the stalls that they keep (ADR 133).
///
/// Thread: any; calls block.
public final class StallReader {
    private static final Logger LOG = LoggerFactory.getLogger(StallReader.class);

    /// @param run the node's `run_id`, because the numbers begin again at each start
    /// @param total the number of its latest stall
    public record Listing(String run, long total, List<NodeStall> stalls) {}

    private final NodeClient client;
    private final Round round;

    public StallReader(NodeClient client, Round round) {
        this.client = client;
        this.round = round;
    }

    /// {@return why the stalls of a node with this INFO cannot be read; empty if they can, or if it did not answer}
    public static Optional<String> obstacle(Map<String, String> info) {
        long readable = Info.number(info, NodeStall.READABLE_FIELD, -1);
        if (info.isEmpty() || readable == 1) {
            return Optional.empty();
        }
        return Optional.of(
                readable == 0
                        ? "the control plane's user lacks +" + NodeStall.RIGHT
                        : "this server version does not record them");
    }

    /// {@return the listing of each node that answers}
    public Map<HostPort, Listing> read(Collection<HostPort> nodes) {
        var listings = new HashMap<HostPort, Listing>();
        round.ask(nodes, this::listing)
                .forEach((node, answer) -> answer.ifPresent(found -> listings.put(node, found)));
        return listings;
    }

    private Optional<Listing> listing(HostPort node) {
        try {
            Map<String, String> info =
                    Info.parse(
                            client.ask(node, "INFO", "server", "stats", NodeStall.SECTION)
                                    .string());
            if (obstacle(info).isPresent()) {
                return Optional.empty();
            }
            return Optional.of(
                    new Listing(
                            info.getOrDefault("run_id", ""),
                            Info.number(info, NodeStall.TOTAL_FIELD, 0),
                            NodeStall.of(info)));
        } catch (NodeException e) {
            // The next poll asks again, and reports a node that does not answer.
            LOG.debug("stalls not read node={}", node, e);
            return Optional.empty();
        }
    }
}
