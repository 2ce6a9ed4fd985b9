// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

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
        Shape shape) {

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
                        fields.flag("migrating")));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return new Fields()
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
                        .add("migrating", shape.migrating)
                        .encode()
                + "\n"
                + state.encode()
                + "\n"
                + position.encode();
    }

    @Override
    public String toString() {
        return encode();
    }
}
