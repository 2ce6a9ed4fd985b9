// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.Link;
import dev.dunlin.chaos.cluster.Network;
import dev.dunlin.chaos.cluster.Network.Action;
import dev.dunlin.chaos.cluster.Network.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Faults that filter packets. Such a fault had an effect if its filter hit a packet. Probes are never cut off.
public final class NetworkFaults {
    private static final Action DROP = new Action.Drop(1);

    private NetworkFaults() {}

    /// Drops all packets on these links.
    public static Fault cut(Cluster cluster, String name, String subject, Set<Link> links) {
        return dropAll(cluster, subject, "drop on " + links.size() + " links", links).named(name);
    }

    /// Drops the packets of one channel on these links.
    static Fault drop(Cluster cluster, Set<Link> links, Channel channel) {
        return filter(cluster, "-", "drop on " + links.size() + " links", links, channel, DROP);
    }

    static Fault majority(FaultContext context) {
        List<String> nodes = shuffled(context);
        int size = 1 + context.random.nextInt(Math.max(1, (nodes.size() - 1) / 2));
        return isolate(
                context, nodes.subList(0, size), nodes.subList(size, nodes.size()), Channel.ALL);
    }

    static Fault primary(FaultContext context) {
        ChaosNode node = context.primary();
        return isolate(context, List.of(node.name()), rest(context, node), Channel.ALL);
    }

    static Fault oneWay(FaultContext context) {
        boolean inbound = context.random.nextBoolean();
        ChaosNode node = context.victim();
        List<String> island = List.of(node.name());
        Set<Link> links =
                inbound
                        ? Grudge.deaf(island, rest(context, node))
                        : Grudge.mute(island, rest(context, node));
        return dropAll(
                context.cluster,
                node.name(),
                inbound ? "drop packets from other nodes" : "drop packets to other nodes",
                links);
    }

    static Fault bridge(FaultContext context) {
        List<String> nodes = shuffled(context);
        String detail =
                nodes.get(nodes.size() / 2)
                        + " is the only node that reaches the nodes before and after it";
        return dropAll(context.cluster, String.join(",", nodes), detail, Grudge.bridge(nodes));
    }

    static Fault ring(FaultContext context) {
        List<String> nodes = shuffled(context);
        return dropAll(
                context.cluster,
                String.join(",", nodes),
                "a ring in this order",
                Grudge.ring(nodes));
    }

    static Fault bus(FaultContext context) {
        ChaosNode node = context.victim();
        return isolate(context, List.of(node.name()), rest(context, node), Channel.BUS);
    }

    static Fault replication(FaultContext context) {
        ChaosNode node = context.primary();
        return isolate(
                context,
                List.of(node.name()),
                Fault.names(FaultContext.others(node, context.cluster.members(context.shard))),
                Channel.DATA);
    }

    /// Unlike a silent cut, this takes the replicas off the primary's list at once.
    static Fault disconnect(FaultContext context) {
        Fault cut = replication(context);
        Runnable inject =
                () -> {
                    cut.inject().run();
                    context.admin.invoke(
                            context.cluster.node(cut.subject()),
                            "CLIENT",
                            "KILL",
                            "TYPE",
                            "replica");
                };
        return new Fault(cut.name(), cut.subject(), cut.detail(), inject, cut.heal());
    }

    static Fault withClients(FaultContext context) {
        ChaosNode node = context.primary();
        List<String> rest = rest(context, node);
        rest.add("B");
        return dropAll(
                context.cluster,
                node.name(),
                "cut off with the clients of group A",
                Grudge.isolate(List.of(node.name(), "A"), rest));
    }

    static Fault delay(FaultContext context) {
        long millis = 10 + context.random.nextLong(1 + context.nodeTimeoutMs() / 3);
        return degrade(
                context, "delay by " + millis + " ms", new Action.Delay(Duration.ofMillis(millis)));
    }

    static Fault loss(FaultContext context) {
        int percent = context.random.nextInt(5, 41);
        return degrade(
                context, "drop " + percent + " % of the packets", new Action.Drop(percent / 100.0));
    }

    static Fault reset(FaultContext context) {
        int percent = context.random.nextInt(2, 21);
        return degrade(
                context,
                "reset at " + percent + " % of the packets",
                new Action.Reset(percent / 100.0));
    }

    private static Fault degrade(FaultContext context, String detail, Action action) {
        boolean clients =
                context.random.nextBoolean()
                        && context.cluster
                                .target()
                                .capabilities()
                                .contains(Capability.CLIENT_GROUPS);
        ChaosNode node = context.victim();
        List<String> peers = rest(context, node);
        if (clients) {
            peers.addAll(List.of("A", "B"));
        }
        return filter(
                context.cluster,
                node.name(),
                detail + (clients ? ", clients too" : ""),
                Grudge.isolate(List.of(node.name()), peers),
                Channel.ALL,
                action);
    }

    private static Fault isolate(
            FaultContext context, List<String> island, List<String> rest, Channel channel) {
        return filter(
                context.cluster,
                String.join(",", island),
                "cut off from " + String.join(",", rest),
                Grudge.isolate(island, rest),
                channel,
                DROP);
    }

    private static Fault dropAll(Cluster cluster, String subject, String detail, Set<Link> links) {
        return filter(cluster, subject, detail, links, Channel.ALL, DROP);
    }

    private static Fault filter(
            Cluster cluster,
            String subject,
            String detail,
            Set<Link> links,
            Channel channel,
            Action action) {
        NotInjectedException.require(!links.isEmpty(), "the cluster has too few nodes");
        var filter = new CompletableFuture<Network.Filter>();
        return new Fault(
                "filter",
                subject,
                detail,
                () -> filter.complete(cluster.target().network().apply(links, channel, action)),
                () -> filter.resultNow().remove() > 0);
    }

    private static List<String> rest(FaultContext context, ChaosNode node) {
        return new ArrayList<>(Fault.names(FaultContext.others(node, context.cluster.nodes())));
    }

    private static List<String> shuffled(FaultContext context) {
        List<String> nodes = new ArrayList<>(Fault.names(context.cluster.nodes()));
        Collections.shuffle(nodes, context.random);
        return nodes;
    }
}
