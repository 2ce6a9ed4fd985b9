// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Follower;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.Task;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Applies the writes of the source to the standby, for as long as the standby's primaries and their slots stay the same.
///
/// Thread: its owner's. The work has a thread of its own.
final class StandbySession implements Closeable {
    /// Another follower would change each position several times in this time.
    private static final Duration QUIET_TIME = Duration.ofSeconds(1);

    /// A follower in the standby's own region gets this much time to begin first.
    private static final Duration REMOTE_QUIET_TIME = Duration.ofSeconds(3);

    /// What all sessions of a process share.
    ///
    /// @param id names the process in the versions of positions
    /// @param scratch the directory for temporary files
    record Context(ClusterPair clusters, String id, Path scratch, Notices notices) {}

    private final Context context;
    private final PairRules.Decision.Follow order;
    private final Acceptance acceptance;
    private final Map<HostPort, SlotSet> layout;
    private final Task<Boolean> task;
    private volatile boolean following;

    StandbySession(
            Context context,
            PairRules.Decision.Follow order,
            Acceptance acceptance,
            PrimaryReports standby) {
        this.context = context;
        this.order = order;
        this.acceptance = acceptance;
        this.layout = layoutOf(standby);
        this.task = new Task<>(() -> follow(standby));
    }

    private static Map<HostPort, SlotSet> layoutOf(PrimaryReports cluster) {
        return cluster.owners().stream()
                .collect(Collectors.toMap(NodeReport::address, shard -> shard.feed().slots()));
    }

    /// {@return whether it still does what is wanted} A primary that hangs would hold it for seconds after a failover.
    boolean fits(PairRules.Decision.Follow wanted, PrimaryReports standby) {
        return wanted.standby() == order.standby()
                && wanted.pairing().equals(order.pairing())
                && (!standby.isWhole() || layoutOf(standby).equals(layout));
    }

    /// {@return whether it applies writes, and does not wait for another follower to end}
    boolean isFollowing() {
        return following;
    }

    /// Throws what has ended it, if it has ended.
    void requireRunning() throws IOException {
        boolean _ = task.isDone() && task.result();
    }

    private boolean follow(PrimaryReports standby) throws IOException {
        try (var open = new Resources()) {
            List<ShardLink> shards =
                    ShardLink.openAll(
                            context.clusters().at(order.standby()).servers(), standby, open);
            if (!endsAWait(reportOf(shards))) {
                awaitOnlyFollower(shards);
            }
            PrimaryReports stored = reportOf(shards);
            var sink =
                    new StandbySink(
                            shards,
                            order.pairing(),
                            context.id() + "-" + Long.toHexString(System.nanoTime()),
                            order.standby() == PairRules.Side.OWN
                                    ? acceptance
                                    : Acceptance.ofRemote(stored),
                            context.notices());
            following = true;
            open.add(
                            new Follower(
                                    context.clusters().at(order.standby().opposite()),
                                    stored.rules(),
                                    sink,
                                    context.scratch(),
                                    context.notices()))
                    .run();
            return true;
        }
    }

    private static PrimaryReports reportOf(List<ShardLink> shards) {
        return PrimaryReports.of(shards.stream().map(ShardLink::report).toList(), null);
    }

    /// {@return whether this follower may replace slots that the working one keeps} It then takes over at once.
    private boolean endsAWait(PrimaryReports standby) throws IOException {
        FeedRules rules = standby.rules();
        return order.standby() == PairRules.Side.OWN
                && !rules.kept().isEmpty()
                && acceptance.covers(rules.newestTimeMs(rules.kept()));
    }

    /// Two followers would do no harm, but each would make the other start over.
    private void awaitOnlyFollower(List<ShardLink> shards) throws IOException {
        boolean remote = order.standby() == PairRules.Side.OTHER;
        Set<String> before = versionsOfOthers(shards);
        boolean waits =
                !before.isEmpty()
                        || (remote
                                && shards.stream()
                                        .noneMatch(shard ->
                                                versionOf(shard).startsWith(context.id())));
        while (waits) {
            Parallel.pause(remote ? REMOTE_QUIET_TIME : QUIET_TIME);
            var _ = ShardLink.each(shards, ShardLink::refresh);
            ShardLink.requireAllSlots(shards);
            Set<String> now = versionsOfOthers(shards);
            waits = !before.containsAll(now);
            before = now;
            // A follower that cannot reach the source could not take over, so it must not count as
            // ready.
            if (waits
                    && !context.clusters()
                            .at(order.standby().opposite())
                            .report()
                            .owners()
                            .isEmpty()) {
                context.notices().waiting("another follower writes to the standby");
                context.notices()
                        .repeated(
                                "another "
                                        + commandName("standby follow")
                                        + " writes to the standby; this one takes over when that stops");
            }
        }
    }

    /// The versions that nodes make have no dash.
    private Set<String> versionsOfOthers(List<ShardLink> shards) {
        return shards.stream()
                .map(StandbySession::versionOf)
                .filter(version -> version.contains("-") && !version.startsWith(context.id()))
                .collect(Collectors.toSet());
    }

    private static String versionOf(ShardLink shard) {
        return shard.report().feed().position().version();
    }

    @Override
    public void close() {
        task.close();
    }
}
