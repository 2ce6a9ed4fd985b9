// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.Ids;
import dev.dunlin.base.cluster.SlotSet;

/// The reply to `CHANGEFEED STATE`: a node's feed and its log at one instant.
///
/// @param slots those that the node owns in its cluster; none on a replica
/// @param serves whether it is a primary that may accept writes as far as its cluster is concerned. Only then is its log the newest of the shard
/// @param offset the end of the log
/// @param database the one that is selected there
/// @param backlogStart the lowest offset from which it can send the log
/// @param timeMs its Unix time
public record FeedReport(
        FeedState state,
        StandbyPosition position,
        boolean primary,
        SlotSet slots,
        boolean serves,
        long offset,
        int database,
        long backlogStart,
        long timeMs,
        Shape shape,
        Member member) {

    /// What tells a member of a pair from another cluster.
    ///
    /// @param clusterId empty until the cluster has drawn it
    /// @param asksPartner `standby-ask-partner`
    /// @param empty whether the node is known to have no keys
    /// @param remoteDemotion `standby-remote-demotion`
    /// @param clusterRole what the node has in nodes.conf
    public record Member(
            String clusterId,
            boolean asksPartner,
            boolean empty,
            boolean remoteDemotion,
            ClusterRole clusterRole) {

        public Member {
            if (!clusterId.isEmpty() && !Ids.valid(clusterId)) {
                throw new IllegalArgumentException("not the id of a cluster");
            }
        }

        private static Member of(Fields fields) {
            return new Member(
                    fields.text("cluster"),
                    fields.flag("asks-partner"),
                    fields.flag("empty"),
                    fields.optional("remote-demotion").map(Boolean::parseBoolean).orElse(true),
                    fields.optional("cluster-role")
                            .map(ClusterRole::parse)
                            .orElse(ClusterRole.NONE));
        }

        private Fields addTo(Fields fields) {
            if (!remoteDemotion) {
                fields.add("remote-demotion", false);
            }
            if (!clusterRole.equals(ClusterRole.NONE)) {
                fields.add("cluster-role", clusterRole.encode());
            }
            return fields.add("cluster", clusterId)
                    .add("asks-partner", asksPartner)
                    .add("empty", empty);
        }
    }

    /// What decides whether a node fits its partner, and whether its role can change now.
    ///
    /// @param unsharded whether one command may have keys of several slots
    /// @param replicas how many the cluster lists for it
    /// @param replicasOnline how many of them get its log
    public record Shape(
            boolean unsharded,
            int databases,
            boolean appendOnly,
            boolean lossless,
            int replicas,
            int replicasOnline,
            boolean migrating) {}

    /// @throws IllegalArgumentException if it is not a text of [#encode]
    public static FeedReport parse(String text) {
        String[] lines = Fields.split(text, "\n", 3);
        Fields fields = Fields.parse(lines[0]);
        return new FeedReport(
                FeedState.parse(lines[1]),
                StandbyPosition.parse(lines[2]),
                fields.flag("primary"),
                fields.slots("slots"),
                fields.flag("serves"),
                fields.number("offset"),
                (int) fields.number("database"),
                fields.number("backlog-start"),
                fields.number("time"),
                new Shape(
                        fields.flag("unsharded"),
                        (int) fields.number("databases"),
                        fields.flag("appendonly"),
                        fields.flag("lossless"),
                        (int) fields.number("replicas"),
                        (int) fields.number("replicas-online"),
                        fields.flag("migrating")),
                Member.of(fields));
    }

    /// {@return the text that is sent}
    public String encode() {
        Fields fields =
                new Fields()
                        .add("primary", primary)
                        .add("slots", slots)
                        .add("serves", serves)
                        .add("offset", offset)
                        .add("database", database)
                        .add("backlog-start", backlogStart)
                        .add("time", timeMs)
                        .add("unsharded", shape.unsharded)
                        .add("databases", shape.databases)
                        .add("appendonly", shape.appendOnly)
                        .add("lossless", shape.lossless)
                        .add("replicas", shape.replicas)
                        .add("replicas-online", shape.replicasOnline)
                        .add("migrating", shape.migrating);
        return member.addTo(fields).encode() + "\n" + state.encode() + "\n" + position.encode();
    }

    @Override
    public String toString() {
        return encode();
    }
}
