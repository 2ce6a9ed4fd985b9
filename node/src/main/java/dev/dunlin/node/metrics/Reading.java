// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.UserCounters;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.server.ClusterSection;
import dev.dunlin.node.command.server.InfoReport;
import dev.dunlin.node.command.server.MemorySection;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.AccessDirectives;
import dev.dunlin.node.observe.CommandLog;
import dev.dunlin.node.observe.DurabilityFacts;
import dev.dunlin.node.observe.InfoSection;
import dev.dunlin.node.observe.LatencyHistogram;
import dev.dunlin.node.observe.MemoryFacts;
import dev.dunlin.node.persistence.api.PersistenceFacts;
import dev.dunlin.node.records.ServiceReports;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.primary.ReplicaState;
import dev.dunlin.node.replication.replica.SyncStatus;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.store.keyspace.Keyspace;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The facts about a node at one instant.
///
/// Thread: taken on the node's loop. It shares nothing that the loop changes, so another thread can make the page from it.
///
/// @param info some sections of INFO. Most metrics are one of their fields, as in redis_exporter
/// @param keyspace the databases that have keys
/// @param users by the names in `metrics-users`
/// @param cluster null without a cluster, and until the node has joined it
public record Reading(
        String info,
        MemoryFacts memory,
        PersistenceFacts persistence,
        PersistenceFacts.Aof appendOnly,
        List<Keys> keyspace,
        List<Calls> commands,
        Map<String, UserCounters> users,
        Durations durations,
        Map<String, Long> errors,
        int slowCommands,
        Links links,
        @Nullable Membership cluster,
        List<X509Certificate> certificates) {
    private static final Set<InfoSection> SECTIONS =
            Set.of(
                    InfoSection.SERVER,
                    InfoSection.CLIENTS,
                    InfoSection.STATS,
                    InfoSection.STALLS,
                    InfoSection.CLUSTER);

    record Keys(int database, long keys, long expiring) {
        static List<Keys> of(Keyspace keyspace) {
            return IntStream.range(0, keyspace.databases())
                    .mapToObj(keyspace::database)
                    .filter(each -> each.size() > 0)
                    .map(each -> new Keys(each.number(), each.size(), each.expiringCount()))
                    .toList();
        }
    }

    /// The node's part in its cluster, as far as INFO does not have it as numbers.
    record Membership(
            ClusterView view,
            SlotSet heldSlots,
            FeedStatus feed,
            ServiceReports.Facts services,
            DurabilityFacts durability) {
        static Membership of(CommandContext ctx, ClusterView view) {
            NodeServices node = ctx.services();
            FeedStatus feed = ClusterSection.feed(ctx);
            return new Membership(
                    view,
                    node.heldSlots().current().slots(),
                    feed,
                    ClusterSection.serviceReports(node, feed),
                    node.inSync().facts());
        }
    }

    /// The calls of one command.
    record Calls(String name, long count, double seconds, long rejected, long failed) {
        static Calls of(Command of) {
            return new Calls(
                    of.name(), of.calls(), of.microseconds() / 1e6, of.rejected(), of.failed());
        }
    }

    /// How long the calls of all commands took. A histogram for each command would be thousands of series for each node.
    record Durations(double[] boundsSeconds, long[] counts, double sumSeconds) {
        static Durations of(List<Command> commands) {
            double[] bounds = {
                1e-6,
                5e-6,
                1e-5,
                5e-5,
                1e-4,
                5e-4,
                0.001,
                0.005,
                0.01,
                0.05,
                0.1,
                0.5,
                Double.POSITIVE_INFINITY
            };
            long[] counts = new long[bounds.length];
            long microseconds = 0;
            for (Command command : commands) {
                LatencyHistogram histogram = command.histogram();
                if (histogram != null) {
                    histogram.addTo(counts, bounds);
                    microseconds += command.microseconds();
                }
            }
            return new Durations(bounds, counts, microseconds / 1e6);
        }
    }

    /// The links to the primary and to replicas. Replicas choose their addresses, so only the worst figures of all of them are kept.
    record Links(
            boolean replica,
            LinkState toPrimary,
            long offset,
            int replicas,
            long lagBytesMax,
            long silentMsMax,
            SyncStatus sync,
            long divergences,
            long olderPrimaries,
            long spilledBytes,
            long droppedReplicas) {
        static Links of(Replication replication, long steadyMs) {
            long offset = replication.log().offset();
            long lagBytes = 0;
            long silentMs = 0;
            for (ReplicaProgress replica : replication.asPrimary().acks().connections()) {
                if (replica.state() == ReplicaState.ONLINE && replica.ackOffset() > 0) {
                    lagBytes = Math.max(lagBytes, offset - replica.ackOffset());
                    silentMs = Math.max(silentMs, replica.lagMs(steadyMs));
                }
            }
            return new Links(
                    replication.isReplica(),
                    replication.asReplica().linkState(),
                    offset,
                    replication.asPrimary().acks().connections().size(),
                    lagBytes,
                    silentMs,
                    replication.asReplica().syncStatus(),
                    replication.stats().divergences(),
                    replication.stats().olderPrimaries(),
                    replication.spilledBytes(),
                    replication.stats().droppedReplicas());
        }
    }

    /// A user that does not exist has zeros, so that its series exist before its first command.
    private static Map<String, UserCounters> users(CommandContext ctx) {
        var users = new HashMap<String, UserCounters>();
        for (String name : ctx.services().settings().get(AccessDirectives.METRICS_USERS)) {
            String asSent = new String(name.getBytes(UTF_8), ISO_8859_1);
            User user = ctx.access().users().find(asSent);
            users.put(name, user == null ? UserCounters.none(asSent) : user.counters());
        }
        return users;
    }

    /// Reads a node. On its loop.
    public static Reading of(CommandContext ctx, List<X509Certificate> certificates) {
        NodeServices node = ctx.services();
        var report = new InfoReport(ctx, false, false);
        List<Command> commands = report.usedCommands();
        ClusterMember member = node.cluster();
        return new Reading(
                report.text(SECTIONS),
                MemorySection.read(ctx),
                report.persistence(),
                node.appendOnly().facts(ctx.steadyMs()),
                Keys.of(ctx.keyspace()),
                commands.stream().map(Calls::of).toList(),
                users(ctx),
                Durations.of(commands),
                Map.copyOf(node.stats().errors()),
                node.observation().log(CommandLog.Kind.SLOW).size(),
                Links.of(node.replication(), node.steadyMs()),
                member == null ? null : Membership.of(ctx, member.view()),
                certificates);
    }
}
