// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.Ids;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.service.Problem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `clusterctl standby follow`: keeps the standby of two clusters equal to the active one, whichever that is, until it is stopped. It also
/// demotes a cluster that a forced promotion has replaced. It outlasts failures of both clusters, and reports them.
///
/// Thread: the caller's, which watches the roles and the thread of the [StandbySession].
public final class StandbyFollower {
    private static final Duration POLL_PERIOD = Duration.ofMillis(100);

    /// After a change of roles, the answers of all nodes must be newer than it.
    private static final Duration CHANGE_PAUSE = Duration.ofMillis(700);

    private static final String HAZARD = "hazard";
    private static final Duration USERS_PERIOD = Duration.ofSeconds(3);
    private static final Duration NOTE_PERIOD = Duration.ofSeconds(5);

    /// The other cluster counts as unreachable after this time, which is longer than one attempt to connect.
    private static final Duration ANSWER_TIME_MAX = Duration.ofSeconds(15);

    /// @param enrolls whether a cluster without a role becomes the standby
    /// @param acceptsSource whether a source replaces the writes that the standby has now, although it lacks them; see [Acceptance]
    /// @param acceptsUntilMs the same for slots that have no write after this Unix time; -1 for none
    /// @param approveFlush is told how many keys a cluster has that is about to become a standby, and throws to prevent that
    public record Options(
            boolean enrolls,
            boolean acceptsSource,
            long acceptsUntilMs,
            LongConsumer approveFlush) {}

    private final Servers own;
    private final Servers other;
    private final Options options;
    private final Path scratch;
    private final Progress progress;
    private final Notices notices;
    private final String id = Ids.random(new SecureRandom());
    private final CloneRules clones = new CloneRules();

    private @Nullable StandbySession session;
    private @Nullable Task<List<ConfigItem>> users;
    private long usersNs = System.nanoTime() - USERS_PERIOD.toNanos();
    private @Nullable Task<Boolean> note;
    private long noteNs = System.nanoTime() - NOTE_PERIOD.toNanos();
    private long membersNs = System.nanoTime() - CHANGE_PAUSE.toNanos();
    private final long beganNs = System.nanoTime();
    private Acceptance acceptance = Acceptance.NONE;
    private volatile boolean stopping;

    /// @param scratch the directory for temporary files
    public StandbyFollower(
            Servers own, Servers other, Options options, Path scratch, Progress progress) {
        this.own = own;
        this.other = other;
        this.options = options;
        this.scratch = scratch;
        this.progress = progress;
        this.notices = progress.notices();
    }

    /// Makes [#run] return soon. Any thread.
    public void stop() {
        stopping = true;
    }

    public void run() throws IOException {
        for (boolean first = true; !stopping; first = false) {
            List<String> ids = expectedIds();
            try (var clusters = new ClusterPair(own, other);
                    Closeable _ = this::endSession) {
                if (first) {
                    requireUsable(clusters);
                }
                progress.begin("following", 0);
                var context = new StandbySession.Context(clusters, id, scratch, notices);
                // Open connections may lead to the cluster that a context stood for.
                while (!stopping && ids.equals(expectedIds())) {
                    poll(context);
                }
            }
            own.close();
        }
    }

    private List<String> expectedIds() {
        return List.of(own.expectedId(), other.expectedId());
    }

    private void poll(StandbySession.Context context) throws IOException {
        try {
            applyPairRules(context);
        } catch (BackupException e) {
            Parallel.giveWay();
            notices.warn(e);
            Parallel.pause(e.mayPass() ? Duration.ZERO : CHANGE_PAUSE);
        }
        Parallel.pause(POLL_PERIOD);
    }

    /// Mistakes in the options end the command. A cluster that has a role already must not need the other one for that: it may be lost.
    private void requireUsable(ClusterPair clusters) throws IOException {
        Optional<PrimaryReports> mine =
                clusters.at(PairRules.Side.OWN).awaitWholeUnless(() -> stopping, progress, notices);
        if (mine.isPresent()) {
            acceptance = Acceptance.of(options, mine.get());
        }
        if (mine.isEmpty()
                || !PairRules.roleOf(mine.get()).equals(Pairing.NONE)
                || !options.enrolls()
                || MemberRules.asksPartner(mine.get())) {
            return;
        }
        Optional<PrimaryReports> theirs =
                clusters.at(PairRules.Side.OTHER)
                        .awaitWholeUnless(() -> stopping, progress, notices);
        if (theirs.isPresent()) {
            ClusterPair.requireApart(mine.get(), theirs.get());
            PairRules.requireFit(mine.get(), theirs.get());
            if (PairRules.roleOf(theirs.get()).role() == Pairing.Role.ACTIVE
                    && decide(clusters, mine.get(), theirs.get())
                            instanceof PairRules.Decision.Wait) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        PairRules.OTHER_STANDBY,
                        PairRules.TAKE_PLACE);
            }
        }
    }

    private void applyPairRules(StandbySession.Context context) throws IOException {
        ClusterPair clusters = context.clusters();
        PrimaryReports mine = clusters.at(PairRules.Side.OWN).report();
        PrimaryReports theirs = clusters.at(PairRules.Side.OTHER).report();
        Stream.of(mine, theirs)
                .filter(cluster -> !cluster.isWhole())
                .flatMap(cluster -> Stream.ofNullable(cluster.problem()))
                .forEach(notices::warn);
        PairRules.Decision decision =
                clones.review(
                        decide(clusters, mine, theirs),
                        mine,
                        theirs,
                        clusters.place(PairRules.Side.OWN));
        reportHazard(decision, mine, theirs);
        noteMembers(clusters, decision, mine, theirs);
        switch (decision) {
            case PairRules.Decision.Follow follow ->
                    follow(
                            context,
                            follow,
                            follow.standby() == PairRules.Side.OWN ? mine : theirs,
                            follow.standby() == PairRules.Side.OWN ? theirs : mine);
            case PairRules.Decision.Change(List<PairRules.RoleChange> changes) ->
                    change(clusters, changes);
            case PairRules.Decision.Enroll(Pairing pairing) -> {
                ClusterPair.requireApart(mine, theirs);
                PairRules.requireFit(mine, theirs);
                enroll(clusters, mine, pairing);
            }
            case PairRules.Decision.AdoptSource() -> {
                endSession();
                ClusterPair.requireApart(mine, theirs);
                clusters.name(PairRules.Side.OWN, mine, theirs);
                Parallel.pause(CHANGE_PAUSE);
            }
            case PairRules.Decision.Wait wait -> await(wait, mine);
        }
    }

    /// While a cluster does not answer, a hazard is neither claimed nor logged as resolved.
    private void reportHazard(
            PairRules.Decision decision, PrimaryReports mine, PrimaryReports theirs)
            throws BackupException {
        Optional<Problem> hazard = HazardRules.of(decision, mine, theirs);
        if (hazard.isPresent()) {
            notices.raise(HAZARD, hazard.get());
        } else if (mine.isWhole() && theirs.isWhole()) {
            notices.clear(HAZARD);
        } else {
            notices.withdraw(HAZARD);
        }
    }

    private PairRules.Decision decide(
            ClusterPair clusters, PrimaryReports mine, PrimaryReports theirs)
            throws BackupException {
        boolean accepts = acceptance.untilMs() >= 0 && acceptance.covers(newestWriteMs(mine));
        return PairRules.decide(
                mine,
                theirs,
                new PairRules.Options(
                        options.enrolls(),
                        accepts,
                        id,
                        clusters.seeds(PairRules.Side.OWN),
                        clusters.seeds(PairRules.Side.OTHER)));
    }

    /// Stores what each cluster must know about the other. A shard that cannot store it now stops nothing else.
    private void noteMembers(
            ClusterPair clusters,
            PairRules.Decision decision,
            PrimaryReports mine,
            PrimaryReports theirs)
            throws IOException {
        if (decision instanceof PairRules.Decision.Change
                || System.nanoTime() - membersNs < CHANGE_PAUSE.toNanos()) {
            return;
        }
        try {
            if (decision instanceof PairRules.Decision.Follow
                    && MemberRules.arePair(mine, theirs)) {
                clusters.name(PairRules.Side.OTHER, theirs, mine);
                clusters.name(PairRules.Side.OWN, mine, theirs);
            }
            boolean overdue = System.nanoTime() - beganNs > ANSWER_TIME_MAX.toNanos();
            clusters.store(
                    PairRules.Side.OWN,
                    MemberRules.answers(mine, theirs, options.enrolls(), overdue));
        } catch (BackupException e) {
            notices.warn(e);
        }
        membersNs = System.nanoTime();
    }

    private static long newestWriteMs(PrimaryReports standby) throws BackupException {
        return standby.rules().newestTimeMs(SlotSet.ALL);
    }

    private void await(PairRules.Decision.Wait wait, PrimaryReports mine) throws BackupException {
        endSession();
        progress.detail("waiting");
        switch (wait.need()) {
            case NOTHING -> {
                notices.waiting(wait.reason().text());
                notices.repeated(Advice.of("waiting: ", wait.reason()));
            }
            case REPAIR, PROMOTION -> notices.blocked(wait.reason());
            case ACCEPTANCE ->
                    notices.blocked(
                            Advice.of(
                                    wait.reason(),
                                    " Next: ",
                                    acceptance.advice(
                                            SlotSet.ALL.toString(), newestWriteMs(mine))));
        }
    }

    private void change(ClusterPair clusters, List<PairRules.RoleChange> changes)
            throws IOException {
        if (changes.isEmpty()) {
            return;
        }
        clusters.apply(changes);
        changes.forEach(change ->
                notices.info(
                        change.shard().address()
                                + (change.next().equals(Pairing.FENCED)
                                        ? " is fenced, because the other cluster is active"
                                        : " has the role "
                                                + change.next().role().word()
                                                + " in generation "
                                                + change.next().generation())));
        Parallel.pause(CHANGE_PAUSE);
    }

    private void enroll(ClusterPair clusters, PrimaryReports mine, Pairing pairing)
            throws IOException {
        long keys = 0;
        for (NodeReport shard : mine.owners()) {
            keys += own.ask(shard.address(), Link::info).keys();
        }
        if (keys > 0) {
            options.approveFlush().accept(keys);
        }
        if (mine.owners().stream().anyMatch(shard -> !shard.feed().shape().appendOnly())) {
            notices.info(
                    "warning: this cluster has no append-only file. A shard whose nodes all restart loses its data, and is copied again. Next: set appendonly yes");
        }
        change(
                clusters,
                mine.owners().stream()
                        .map(shard -> PairRules.toStandby(PairRules.Side.OWN, shard, pairing))
                        .toList());
    }

    private void follow(
            StandbySession.Context context,
            PairRules.Decision.Follow order,
            PrimaryReports standby,
            PrimaryReports source)
            throws IOException {
        try {
            PairRules.requireFit(standby, source);
        } catch (BackupException e) {
            endSession();
            throw e;
        }
        if (session != null && !session.fits(order, standby)) {
            endSession();
        }
        if (session == null && standby.isWhole()) {
            session = new StandbySession(context, order, acceptance, standby);
        }
        PairStatus status = PairStatus.of(standby);
        progress.detail(status.summary());
        if (session != null) {
            try {
                session.requireRunning();
            } catch (IOException e) {
                endSession();
                throw BackupException.of(e);
            }
            if (session.isFollowing()) {
                reportProgress(status, source);
            }
            if (session.isFollowing() && order.changes().isEmpty()) {
                tellSource(context.clusters(), order.standby());
                copyUsers(context.clusters(), order.standby());
            }
        }
        change(context.clusters(), order.changes());
    }

    private void reportProgress(PairStatus standby, PrimaryReports source) {
        if (standby.whole() && standby.incompleteSlots() == 0) {
            notices.advanced(standby.appliedMs());
        } else if (standby.whole() && source.isWhole()) {
            notices.preparing(standby.summary());
        }
    }

    private void tellSource(ClusterPair clusters, PairRules.Side standby) throws IOException {
        Task<Boolean> last = note;
        if (last == null && System.nanoTime() - noteNs >= NOTE_PERIOD.toNanos()) {
            note = new Task<>(() -> clusters.tellSource(standby));
        } else if (last != null && last.isDone()) {
            note = null;
            long triedNs = noteNs;
            // Also after a failure.
            noteNs = System.nanoTime();
            noteNs = last.result() ? noteNs : triedNs;
        }
    }

    private void copyUsers(ClusterPair clusters, PairRules.Side standby) throws IOException {
        Task<List<ConfigItem>> last = users;
        if (last == null && System.nanoTime() - usersNs >= USERS_PERIOD.toNanos()) {
            users = new Task<>(() -> clusters.copyUsers(standby));
        } else if (last != null && last.isDone()) {
            users = null;
            usersNs = System.nanoTime();
            List<ConfigItem> changed = last.result();
            if (!changed.isEmpty()) {
                notices.info("copied to the standby: " + ConfigItem.text(changed));
            }
        }
    }

    private void endSession() {
        if (session != null) {
            session.close();
            session = null;
        }
        if (users != null) {
            users.close();
            users = null;
        }
        if (note != null) {
            note.close();
            note = null;
        }
    }
}
