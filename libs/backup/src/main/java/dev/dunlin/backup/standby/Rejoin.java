// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.Backup;
import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Follower;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `clusterctl standby rejoin`: after a forced promotion, the old cluster is saved and then becomes the standby of the new one.
/// A cluster that was built again, or any other, takes the standby's place in the same way.
///
/// Thread: the caller's.
public final class Rejoin {
    static final String UNSHIPPED = "unshipped.aof";

    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    /// @param unshipped the address of the file with the writes that the active cluster has not got;
    ///     empty if that has never followed this one
    /// @param unknownSlots those whose unshipped writes are only in the backup, because the log no longer has them
    public record Outcome(
            Backup.Made backup, String unshipped, long commands, String unknownSlots) {}

    /// @param saves false for a cluster that has no role and no keys
    /// @param replaces whether another cluster loses its place as the standby
    /// @param formerId the id of that cluster; empty if it is not known
    public record Plan(boolean saves, boolean replaces, String formerId) {}

    /// @param store where the data is saved; null is allowed only if there is none
    /// @param replacesStandby whether a standby may lose its place although it follows
    /// @param approval throws to prevent it
    public record Options(
            @Nullable Store store, boolean replacesStandby, Consumer<Plan> approval) {}

    private final ClusterPair clusters;
    private final Options options;
    private final Path scratch;
    private final Progress progress;

    private Rejoin(ClusterPair clusters, Options options, Path scratch, Progress progress) {
        this.clusters = clusters;
        this.options = options;
        this.scratch = scratch;
        this.progress = progress;
    }

    /// @param stateNow is told what a failure would leave behind
    /// @return empty if there was nothing to save
    public static Optional<Outcome> run(
            Servers own,
            Servers active,
            Options options,
            Path scratch,
            Progress progress,
            Consumer<Advice> stateNow)
            throws IOException {
        try (var clusters = new ClusterPair(own, active)) {
            return new Rejoin(clusters, options, scratch, progress).run(own, stateNow);
        }
    }

    private Optional<Outcome> run(Servers servers, Consumer<Advice> stateNow) throws IOException {
        ClusterWatch own = clusters.at(PairRules.Side.OWN);
        PrimaryReports old = own.awaitWhole(progress);
        PrimaryReports active = clusters.at(PairRules.Side.OTHER).awaitWhole(progress);
        ClusterPair.requireApart(old, active);
        Pairing stopped = RejoinRules.stoppedRole(old, active);
        boolean saves = needsSaving(old.owners());
        boolean replaces = RejoinRules.replacesMember(old, active);
        if (replaces && !options.replacesStandby()) {
            requireStandbyGone(active);
        }
        options.approval()
                .accept(new Plan(saves, replaces, MemberRules.partnerOf(active).clusterId()));
        stateNow.accept(Advice.of("this cluster refuses writes, and has all its data"));
        try (var open = new Resources()) {
            List<ShardLink> shards = ShardLink.openAll(own.servers(), old, open);
            List<NodeReport> ends =
                    ShardLink.each(shards, shard -> shard.change(stopped, StandbyPosition.NONE));
            // A client may have written since the plan.
            Optional<Outcome> outcome =
                    needsSaving(ends) || saves
                            ? Optional.of(save(servers, active, ends))
                            : Optional.empty();
            stateNow.accept(
                    Advice.of(
                            outcome.map(saved ->
                                            "the data of this cluster is saved in "
                                                    + saved.backup().stored().address())
                                            .orElse("this cluster had no keys")
                                    + ", and some of its shards may be a standby; ",
                            replaces ? "the same command" : clusterctl("standby follow"),
                            " finishes that"));
            join(PairRules.roleOf(active).as(Pairing.Role.STANDBY));
            return outcome;
        }
    }

    /// Throws if there is something to save, and no place for it.
    private boolean needsSaving(List<NodeReport> shards) throws BackupException {
        boolean needed =
                shards.stream()
                        .anyMatch(shard ->
                                shard.pairing().isInPair() || !shard.feed().member().empty());
        if (needed && options.store() == null) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "rejoin needs a backup location for the data that it replaces",
                    clusterctl("standby rejoin --from HOST:PORT --save PLACE"));
        }
        return needed;
    }

    /// A standby that was lost a moment ago looks like one that follows, until its next report is overdue.
    private void requireStandbyGone(PrimaryReports active) throws IOException {
        progress.begin("checking that the former standby is gone", 0);
        long firstMs = RejoinRules.followedUntilMs(active);
        long beganNs = System.nanoTime();
        long untilMs = firstMs;
        while (untilMs > 0
                && Duration.ofNanos(System.nanoTime() - beganNs).toMillis()
                        < RejoinRules.SILENCE_MS_MAX) {
            untilMs =
                    RejoinRules.followedUntilMs(
                            clusters.at(PairRules.Side.OTHER).awaitWhole(progress));
            if (untilMs > firstMs) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "the cluster of --from has a standby that follows it, and can have only one",
                        Advice.of(
                                "--replace-standby puts this cluster in its place; for a copy, use ",
                                clusterctl("import")));
            }
        }
    }

    /// The active cluster is told last. Until then, a former standby keeps its place.
    private void join(Pairing role) throws IOException {
        ClusterWatch own = clusters.at(PairRules.Side.OWN);
        clusters.apply(
                own.awaitWhole(progress).owners().stream()
                        .map(shard -> PairRules.toStandby(PairRules.Side.OWN, shard, role))
                        .toList());
        PrimaryReports standby = own.awaitWhole(progress);
        PrimaryReports active = clusters.at(PairRules.Side.OTHER).awaitWhole(progress);
        if (MemberRules.idOf(standby).isEmpty() && !MemberRules.admits(active, standby)) {
            throw Servers.unsettled("the primaries of this cluster do not agree on its id yet");
        }
        clusters.name(PairRules.Side.OWN, standby, active);
        clusters.name(PairRules.Side.OTHER, active, standby);
    }

    private Outcome save(Servers servers, PrimaryReports active, List<NodeReport> ends)
            throws IOException {
        Store store = Objects.requireNonNull(options.store());
        Backup.Made backup = Backup.take(servers, store, Set.of(OmissionKind.SETTINGS), progress);
        backup.stored().verify(progress);
        return ends.getFirst().pairing().isInPair()
                ? export(store, backup, active, ends)
                : new Outcome(backup, "", 0, "");
    }

    /// Follows the old cluster from where the active one had stopped, up to the end of its logs.
    private Outcome export(
            Store store, Backup.Made backup, PrimaryReports active, List<NodeReport> ends)
            throws IOException {
        progress.begin("saving the unshipped writes", 0);
        FeedRules rules = active.rules();
        String path = backup.stored().name() + "/" + UNSHIPPED;
        try (Store.Upload file = store.write(path)) {
            var sink = new UnshippedWrites(file);
            try (var follower =
                    new Follower(
                            clusters.at(PairRules.Side.OWN),
                            rules,
                            sink,
                            scratch,
                            new Notices(new Progress(_ -> {})))) {
                follow(follower, rules, sink, ends);
            }
            file.commit();
            return new Outcome(
                    backup, store.address(path), sink.commands(), sink.unknown().toString());
        }
    }

    private static void follow(
            Follower follower, FeedRules rules, UnshippedWrites sink, List<NodeReport> ends)
            throws IOException {
        long commands = 0;
        long progressNs = System.nanoTime();
        while (!rules.cursors(SlotSet.ALL).stream()
                .allMatch(cursor -> ends.stream().allMatch(end -> cursor.hasAllOf(end.feed())))) {
            follower.advance();
            progressNs = sink.commands() == commands ? progressNs : System.nanoTime();
            commands = sink.commands();
            if (System.nanoTime() - progressNs > SILENCE_MAX.toNanos()) {
                throw Servers.unsettled("the logs of this cluster cannot be read to their end");
            }
        }
    }
}
