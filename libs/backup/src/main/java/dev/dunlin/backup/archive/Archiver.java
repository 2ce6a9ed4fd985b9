// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Follower;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.backup.store.StoreProbe;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.Pairing;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// `clusterctl archive`: follows a cluster into a store until it is stopped. It outlasts failures of both, and reports them.
///
/// Thread: the caller's, which keeps the feeds on and watches that of the follower.
public final class Archiver {
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(5);

    private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

    /// A follower that is stopped has so long to store what was written until then. Kubernetes kills it after 30 s.
    private static final Duration FINISH_TIME_MAX = Duration.ofSeconds(15);

    /// @param keep how far back times stay restorable
    /// @param basePeriod the time between two base backups
    public record Options(Duration keep, Duration basePeriod, Verification verification) {}

    /// @param period the time between the starts of two passes that read all objects
    /// @param bytesPerSecond the limit of that reading
    public record Verification(Duration period, long bytesPerSecond) {}

    private final Servers servers;
    private final Store store;
    private final ArchiveLog log;
    private final Options options;
    private final Path scratch;
    private final Progress progress;
    private final Notices notices;

    /// Used by one follower after the other.
    private final TakeoverRules takeover = new TakeoverRules();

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
        this.notices = progress.notices();
    }

    /// Makes [#run] return soon. Any thread.
    public void stop() {
        stopping = true;
    }

    /// {@return the times that can be restored at its end}
    public List<ArchiveIndex.Interval> run() throws IOException {
        try (var cluster = new ClusterWatch(servers);
                var open = new Resources()) {
            Optional<PrimaryReports> first =
                    cluster.awaitWholeUnless(() -> stopping, progress, notices);
            if (first.isPresent()) {
                requireSameCluster(firstIndex(), first.get());
            }
            store.reserve()
                    .ifPresent(reserve ->
                            open.add(
                                    new SpaceCheck(
                                            servers, store, reserve, this::stored, notices)));
            progress.begin("archiving", 0);
            while (!stopping) {
                try (var follower = new Task<>(() -> follow(cluster))) {
                    supervise(cluster, follower);
                }
            }
        }
        return log.index(progress).map(ArchiveIndex::restorable).orElse(List.of());
    }

    /// The times of one archive must all be those of one cluster.
    private void requireSameCluster(ArchiveIndex index, PrimaryReports report)
            throws BackupException {
        if (!index.bases().isEmpty()
                && Collections.disjoint(
                        new FeedRules(Cursor.parse(index.cursor())).feeds(),
                        report.feeds().keySet())) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    store.address("")
                            + " is the archive of another cluster, or this cluster has lost all its data",
                    Advice.of(
                            "name a new directory or prefix; ",
                            clusterctl("restore PLACE"),
                            " still reads the old one"));
        }
    }

    private ArchiveIndex firstIndex() throws IOException {
        try {
            return log.storedIndex(progress).orElse(ArchiveIndex.EMPTY);
        } catch (BackupException e) {
            // A source of credentials that is down can look like none at all, and a service must
            // outlast that.
            throw e.kind() == BackupException.Kind.USAGE
                    ? new BackupException(BackupException.Kind.FAILED, e.what(), e.advice())
                    : e;
        }
    }

    private void supervise(ClusterWatch cluster, Task<Boolean> follower) throws IOException {
        while (!stopping && !follower.isDone()) {
            try {
                PrimaryReports report = cluster.report();
                servers.knownNodes(report.addresses());
                if (!report.isWhole() && report.problem() != null) {
                    notices.warn(report.problem());
                }
                OptionalLong untilMs = showProgress();
                enableFeeds(cluster, report);
                if (untilMs.isPresent()) {
                    reportProgress(cluster, report, untilMs.getAsLong());
                }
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
        } catch (DisplacedException e) {
            takeover.onDisplaced();
            notices.info(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            notices.warn(e);
            Parallel.pause(RESTART_PAUSE);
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

    private static void enableFeeds(ClusterWatch cluster, PrimaryReports report)
            throws IOException {
        for (NodeReport primary : report.primaries()) {
            if (primary.feed().serves()
                    && !primary.state().isOn()
                    && !primary.feed().slots().isEmpty()) {
                cluster.servers().ask(primary.address(), link -> link.call("CHANGEFEED", "ON"));
            }
        }
    }

    /// {@return the end of the newest restorable times; empty while it waits, or needs a base}
    private OptionalLong showProgress() {
        ArchiveIndex index = stored().orElse(null);
        if (index == null) {
            progress.detail("waiting");
            return OptionalLong.empty();
        }
        List<ArchiveIndex.Interval> restorable = index.restorable();
        if (restorable.isEmpty() || index.isBroken()) {
            progress.detail(
                    index.isBroken()
                            ? "damaged, and needs a new base"
                            : "no time is restorable yet");
            if (index.sequence() >= 0) {
                notices.preparing(index.isBroken() ? "a new base backup" : "the first base backup");
            }
            return OptionalLong.empty();
        }
        long untilMs = restorable.getLast().untilMs();
        progress.detail("restorable up to " + Instant.ofEpochMilli(untilMs - 1));
        notices.advanced(untilMs);
        return OptionalLong.of(untilMs);
    }

    /// Tells all shards how far the archive is, if that is due.
    private void reportProgress(ClusterWatch cluster, PrimaryReports report, long untilMs)
            throws IOException {
        if (System.nanoTime() - reportedNs < REPORT_PERIOD.toNanos()) {
            return;
        }
        reportedNs = System.nanoTime();
        for (NodeReport primary : report.primaries()) {
            if (primary.feed().serves() && primary.state().isOn()) {
                cluster.servers().ask(primary.address(), link -> reportTo(link, untilMs));
            }
        }
    }

    /// {@return false if the primary does not serve now} That is usual right after a slot migration.
    static boolean reportTo(Link primary, long untilMs) throws IOException {
        if (!(primary.attempt("CHANGEFEED", "ARCHIVED", untilMs) instanceof Link.Refusal refusal)) {
            return true;
        }
        if (refusal.text().startsWith("TRYAGAIN")) {
            return false;
        }
        throw primary.error("CHANGEFEED", refusal);
    }

    private boolean follow(ClusterWatch cluster) throws IOException {
        SegmentWriter writer = takeOver();
        // The archiver of another cluster may have begun here while this one waited.
        PrimaryReports report = cluster.report();
        if (report.isWhole()) {
            requireSameCluster(writer.index(), report);
        }
        boolean isNew = writer.index().sequence() < 0;
        var rules = new FeedRules(isNew ? List.of() : Cursor.parse(writer.index().cursor()));
        try (var bases = new Bases(servers, store, options.basePeriod(), notices);
                var retention = new ArchiveRetention(store, options.keep(), notices);
                var check = new SelfCheck(store, options.verification(), notices)) {
            var opened = new ArchiveSink(writer, bases, retention, check, notices);
            sink = opened;
            notices.info(
                    (isNew ? "beginning" : "continuing") + " the archive in " + store.address(""));
            try (var follower = new Follower(cluster, rules, opened, scratch, notices)) {
                follower.run();
            }
        } finally {
            sink = null;
        }
        return true;
    }

    private SegmentWriter takeOver() throws IOException {
        StoreProbe probe;
        try {
            probe = StoreLimits.probe(store, notices);
            awaitOnlyWriter();
        } catch (IOException e) {
            takeover.onOutage();
            throw e;
        }
        return SegmentWriter.open(
                store, probe, new SecureRandom().nextLong(), System.currentTimeMillis());
    }

    /// Returns when no other archiver adds segments.
    private void awaitOnlyWriter() throws IOException {
        long newest = log.newest();
        long stillNs = System.nanoTime();
        while (!takeover.mayTakeOver(newest < 0, Duration.ofNanos(System.nanoTime() - stillNs))) {
            Parallel.pause(TakeoverRules.QUIET_TIME);
            long askedNs = System.nanoTime();
            long now = log.newestSince(newest);
            boolean grown = now != newest;
            if (grown) {
                String reason =
                        "another " + commandName("archive") + " writes to " + store.address("");
                notices.repeated(reason + "; this one takes over when that stops");
                notices.waiting(reason);
            }
            if (takeover.onPoll(grown, Duration.ofNanos(System.nanoTime() - askedNs))) {
                stillNs = System.nanoTime();
            }
            newest = now;
        }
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
