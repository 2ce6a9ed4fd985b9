// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.ClusterReport;
import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Follower;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.feed.Pairing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// `clusterctl archive`: follows a cluster into a store until it is stopped. It outlasts failures of both, and reports them.
///
/// Thread: the caller's, which keeps the feeds on and watches that of the follower.
public final class Archiver {
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(5);

    /// Another archiver would write several segments in this time.
    private static final Duration QUIET_TIME = Duration.ofMillis(2500);

    /// A follower that is stopped has so long to store what was written until then.
    private static final Duration FINISH_TIME_MAX = Duration.ofSeconds(5);

    /// @param keep how far back times stay restorable
    /// @param basePeriod the time between two base backups
    public record Options(Duration keep, Duration basePeriod) {}

    private final Servers servers;
    private final Store store;
    private final ArchiveLog log;
    private final Options options;
    private final Path scratch;
    private final Progress progress;
    private final Notices notices;

    /// Null between two followers.
    private volatile @Nullable ArchiveSink sink;

    private volatile boolean stopping;
    private long reportedNs = System.nanoTime() - REPORT_PERIOD.toNanos();

    /// @param scratch the directory for temporary files
    public Archiver(
            Servers servers, Store store, Options options, Path scratch, Progress progress) {
        this.servers = servers;
        this.store = store;
        this.log = new ArchiveLog(store);
        this.options = options;
        this.scratch = scratch;
        this.progress = progress;
        this.notices = new Notices(progress);
    }

    /// Makes [#run] return soon. Any thread.
    public void stop() {
        stopping = true;
    }

    /// {@return the times that can be restored at its end}
    public List<ArchiveIndex.Interval> run() throws IOException {
        try (var cluster = new ClusterWatch(servers)) {
            Optional<ClusterReport> first =
                    cluster.awaitWholeUnless(() -> stopping, progress, notices);
            if (first.isPresent()) {
                requireSameCluster(first.get());
            }
            progress.begin("archiving", 0);
            while (!stopping) {
                try (var follower = new Task<>(() -> follow(cluster))) {
                    supervise(cluster, follower);
                }
            }
        }
        return log.index(progress).map(ArchiveIndex::restorable).orElse(List.of());
    }

    /// The times of one archive must all be those of one cluster. It also finds a store that cannot be read.
    private void requireSameCluster(ClusterReport report) throws IOException {
        long newest = log.newest();
        ArchiveIndex index = newest < 0 ? ArchiveIndex.EMPTY : log.read(newest).index();
        if (!index.bases().isEmpty()
                && Collections.disjoint(
                        new FeedRules(Cursor.parse(index.cursor())).feeds(),
                        report.feeds().keySet())) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    store.address("")
                            + " is the archive of another cluster, or this cluster has lost all its data",
                    "name a new directory or prefix; clusterctl restore still reads the old one");
        }
    }

    private void supervise(ClusterWatch cluster, Task<Boolean> follower) throws IOException {
        while (!stopping && !follower.isDone()) {
            try {
                attend(cluster);
            } catch (BackupException e) {
                Parallel.giveWay();
                notices.warn(e);
            }
            Parallel.pause(POLL_PERIOD);
        }
        if (stopping) {
            finish(follower);
            return;
        }
        try {
            boolean _ = follower.result();
        } catch (IOException e) {
            notices.warn(e);
            Parallel.pause(POLL_PERIOD);
        }
    }

    private void finish(Task<Boolean> follower) throws IOException {
        long stoppedMs = System.currentTimeMillis();
        long beganNs = System.nanoTime();
        while (!follower.isDone()
                && stored().filter(index -> index.untilMs() <= stoppedMs).isPresent()
                && System.nanoTime() - beganNs < FINISH_TIME_MAX.toNanos()) {
            Parallel.pause(POLL_PERIOD);
        }
    }

    private Optional<ArchiveIndex> stored() {
        return Optional.ofNullable(sink).map(ArchiveSink::stored);
    }

    /// Switches the feeds of new shards on, and tells all shards how far the archive is.
    private void attend(ClusterWatch cluster) throws IOException {
        ClusterReport report = cluster.report();
        servers.knownNodes(report.addresses());
        if (!report.isWhole() && report.problem() != null) {
            notices.warn(report.problem());
        }
        List<ArchiveIndex.Interval> restorable =
                stored().map(ArchiveIndex::restorable).orElse(List.of());
        boolean due =
                !restorable.isEmpty() && System.nanoTime() - reportedNs >= REPORT_PERIOD.toNanos();
        reportedNs = due ? System.nanoTime() : reportedNs;
        progress.detail(sink == null ? "waiting" : summary(restorable));
        for (NodeReport primary : report.primaries()) {
            if (primary.feed().serves()
                    && !primary.state().isOn()
                    && !primary.feed().slots().isEmpty()) {
                cluster.servers().ask(primary.address(), link -> link.call("CHANGEFEED", "ON"));
            } else if (primary.feed().serves() && primary.state().isOn() && due) {
                cluster.servers()
                        .ask(
                                primary.address(),
                                link ->
                                        link.call(
                                                "CHANGEFEED",
                                                "ARCHIVED",
                                                restorable.getLast().untilMs()));
            }
        }
    }

    private static String summary(List<ArchiveIndex.Interval> restorable) {
        return restorable.isEmpty()
                ? "no time is restorable yet"
                : "restorable up to " + Instant.ofEpochMilli(restorable.getLast().untilMs() - 1);
    }

    private boolean follow(ClusterWatch cluster) throws IOException {
        long newest = awaitOnlyWriter();
        ArchiveLog.Stored last = newest < 0 ? null : log.read(newest);
        var rules = new FeedRules(last == null ? List.of() : Cursor.parse(last.index().cursor()));
        try (var bases = new Bases(servers, store, options, notices)) {
            var opened = new ArchiveSink(log, last, bases, notices);
            sink = opened;
            notices.info(
                    (last == null ? "beginning" : "continuing")
                            + " the archive in "
                            + store.address(""));
            try (var follower = new Follower(cluster, rules, opened, scratch, notices)) {
                follower.run();
            }
        } finally {
            sink = null;
        }
        return true;
    }

    /// {@return the number of the newest segment, once no other archiver adds any}
    private long awaitOnlyWriter() throws IOException {
        long newest = log.newest();
        while (newest >= 0) {
            Parallel.pause(QUIET_TIME);
            long now = log.newest();
            if (now == newest) {
                break;
            }
            notices.repeated(
                    "another clusterctl archive writes to "
                            + store.address("")
                            + "; this one takes over when that stops");
            newest = now;
        }
        return newest;
    }

    /// `clusterctl archive --end`: the nodes forget the archive, so that no alert reports its lag. Those without a standby switch their feed off.
    public static void end(Servers servers, Progress progress) throws IOException {
        try (var cluster = new ClusterWatch(servers)) {
            for (NodeReport primary : cluster.awaitWhole(progress).feeds().values()) {
                Object[] command =
                        primary.pairing().equals(Pairing.NONE)
                                ? new Object[] {"CHANGEFEED", "OFF"}
                                : new Object[] {"CHANGEFEED", "ARCHIVED", 0};
                servers.ask(primary.address(), link -> link.call(command));
            }
        }
    }
}
