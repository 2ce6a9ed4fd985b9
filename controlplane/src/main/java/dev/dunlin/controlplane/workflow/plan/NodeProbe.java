// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.build.UpgradeRules;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.discovery.PortRules;
import dev.dunlin.base.discovery.ServerView;
import dev.dunlin.controlplane.nodeclient.ApplicationPorts;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.topology.Place;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a node that is to join says about itself.
///
/// @param knownNodes how many nodes it knows, itself included
/// @param keys how many keys it holds
/// @param slots how many slots it owns
/// @param lost whether a recovery has declared it lost
/// @param info its `INFO`
public record NodeProbe(
        HostPort address,
        NodeId id,
        int busPort,
        int knownNodes,
        long keys,
        int slots,
        boolean lost,
        Map<String, String> info) {
    /// {@return what the node at `address` says}
    ///
    /// Throws [Refused] when it does not answer, is not a cluster node, or is too old for this release.
    public static NodeProbe of(NodeClient client, HostPort address) throws Refused {
        try {
            var view = client.clusterNodes(address);
            ClusterNode self =
                    view.stream()
                            .filter(node -> node.flags().isMyself())
                            .findFirst()
                            .orElseThrow(() ->
                                    new Refused(
                                            Refused.Code.PRECONDITION,
                                            address + " does not list itself",
                                            clusterctl("check")));
            Map<String, String> info = client.info(address);
            Refused.ifTooOld(UpgradeRules.refusal(address.toString(), info));
            long keys = client.countKeys(address, SlotSet.ALL);
            return new NodeProbe(
                    address,
                    self.id(),
                    self.busPort(),
                    view.size(),
                    keys,
                    self.slots().count(),
                    view.size() > 1 && ServerView.isDeclaredLost(client.clusterInfo(address)),
                    info);
        } catch (NodeException e) {
            PortRules.Result behind = ApplicationPorts.follow(client, e).orElse(null);
            if (behind != null) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        address
                                + " is a port for applications, which may lead to any node of its shard",
                        "name the node's client port"
                                + (behind instanceof PortRules.Found(HostPort port)
                                        ? ", such as " + port
                                        : ""));
            }
            if (e.text().contains("cluster support disabled")) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        address + " runs without cluster support",
                        "restart it with cluster-enabled yes");
            }
            if (e.reason() == NodeException.Reason.DENIED) {
                throw Refused.denied(e);
            }
            if (e.reason() == NodeException.Reason.LOADING) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        address + " is still loading its data",
                        "run the command again when it has loaded");
            }
            throw new Refused(
                    Refused.Code.UNREACHABLE,
                    "no answer from " + e.text(),
                    e.adviceOr(
                            "redis-cli -h " + address.host() + " -p " + address.port() + " ping"));
        }
    }

    /// Throws [Refused] unless the node is empty and alone, so that joining can destroy nothing.
    void requireEmpty() throws Refused {
        if (lost) {
            throw refusalOfLost();
        }
        if (knownNodes > 1) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    address + " is not empty: it belongs to a cluster of " + knownNodes + " nodes",
                    "check the address; to move the node, take it out of its cluster with remove-node first, then send it CLUSTER RESET HARD");
        }
        String what = null;
        if (keys > 0) {
            what = "holds " + keys + " keys";
        } else if (slots > 0) {
            what = "owns " + slots + " slots";
        }
        if (what != null) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    address + " is not empty: it " + what,
                    "redis-cli -h "
                            + address.host()
                            + " -p "
                            + address.port()
                            + " cluster reset hard (after saving what you need)");
        }
    }

    private Refused refusalOfLost() {
        String cli = "redis-cli -h " + address.host() + " -p " + address.port();
        String cause = address + " was declared lost, and cannot join before CLUSTER RESET HARD";
        return new Refused(
                Refused.Code.PRECONDITION,
                keys == 0
                        ? cause
                        : cause
                                + ". That sets its "
                                + keys
                                + " keys aside, for "
                                + commandName("set-aside merge"),
                cli + " cluster reset hard");
    }

    boolean hasAof() {
        return Info.number(info, "aof_enabled", 0) == 1;
    }

    Step.Member member() {
        return new Step.Member(id, address, busPort);
    }

    public Place place() {
        return Place.of(address, info);
    }

    /// Throws [Refused] unless the node can join this cluster.
    void requireNew(Topology topology) throws Refused {
        if (topology.node(id).isPresent() && !lost) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    address + " is in the cluster already",
                    clusterctl("status"));
        }
        requireEmpty();
    }

    /// {@return the node as a member without slots}
    ///
    /// @param primary the node that it replicates, or null
    ClusterNode asMember(@Nullable NodeId primary) {
        return new ClusterNode(
                id,
                address,
                null,
                busPort,
                NodeFlags.of(primary == null ? NodeFlags.PRIMARY : NodeFlags.REPLICA),
                primary,
                0,
                true,
                SlotSet.EMPTY,
                List.of());
    }
}
