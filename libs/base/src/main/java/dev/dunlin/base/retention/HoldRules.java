// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import dev.dunlin.base.retention.Incident.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Holds the last backup from before each incident, for the hold time.
///
/// A run deals only with what is new since the previous [HoldLedger]: incidents that it has not seen, and backups that it has not compared.
/// Otherwise a flush that a node still remembers would hold one backup after the other, and two monthly backups would look like a drop.
///
/// Thread: the caller's. An instance serves one run.
final class HoldRules {
    /// The nodes' ids are carried over while one of them is down, so they need a limit.
    private static final int CARRIED_IDS_MAX = 20_000;

    private final List<ListedBackup> own;
    private final ListedBackup made;
    private final ClusterReport report;
    private final long holdMs;
    private final HoldLedger previous;
    private final Set<String> seen;
    private final Optional<ListedBackup> baseline;

    /// The baseline and the whole backups since, in the order in which they were made.
    private final List<ListedBackup> chain = new ArrayList<>();

    private final List<Hold> holds = new ArrayList<>();
    private final List<Hold> refused = new ArrayList<>();

    /// @param all the backups of the location, with `made`
    HoldRules(List<ListedBackup> all, ListedBackup made, ClusterReport report, long holdMs) {
        this.made = made;
        this.report = report;
        this.holdMs = holdMs;
        own =
                all.stream()
                        .filter(backup -> backup.mayBeOf(made.clusterId()))
                        .sorted(Comparator.comparingLong(ListedBackup::nodeTimeMs))
                        .toList();
        Optional<ListedBackup> carrier = HoldLedger.carrier(own, made.clusterId());
        previous = carrier.flatMap(ListedBackup::ledger).orElse(HoldLedger.NONE);
        seen = new HashSet<>(previous.seen());
        baseline = findBaseline();
        baseline.ifPresent(chain::add);
        own.stream()
                .filter(backup -> isWhole(backup) && !isFuture(backup) && !wasCompared(backup))
                .forEach(chain::add);
        if (holdMs > 0) {
            carryOver();
            holdForIncidents();
        }
    }

    /// While this lasts, the newer backups are no substitute for a held one.
    boolean isPaused() {
        return report.has(Kind.LOSS) || report.has(Kind.OUTAGE) || !made.counts();
    }

    List<Hold> refused() {
        return List.copyOf(refused);
    }

    HoldLedger nextLedger() {
        Stream<String> backups =
                own.stream()
                        .filter(backup -> isWhole(backup) && backup.ledger().isEmpty())
                        .map(ListedBackup::name);
        // A node that is down will report its old incidents again.
        Stream<String> carried =
                previous.seen().stream().limit(report.has(Kind.OUTAGE) ? CARRIED_IDS_MAX : 0);
        return new HoldLedger(
                previous.serial() + 1,
                chain.isEmpty() ? "" : chain.getLast().name(),
                Stream.of(backups, report.incidents().stream().map(Incident::id), carried)
                        .flatMap(ids -> ids)
                        .distinct()
                        .toList(),
                holds,
                holdMs);
    }

    /// If the baseline has been deleted or damaged since, the last backup that was compared takes its place.
    private Optional<ListedBackup> findBaseline() {
        return named(previous.baseline())
                .filter(HoldRules::isWhole)
                .or(() ->
                        own.reversed().stream()
                                .filter(each -> isWhole(each) && !isFuture(each))
                                .filter(this::wasCompared)
                                .findFirst());
    }

    private void carryOver() {
        for (Hold hold : previous.holds()) {
            long sinceMs = Math.min(hold.sinceMs(), latestNowMs());
            boolean lasts =
                    hold.isForOutage()
                            ? report.has(Kind.OUTAGE)
                            : isPaused() || earliestNowMs() - sinceMs < holdMs;
            if (lasts) {
                bearerOf(hold)
                        .map(backup -> new Hold(backup.name(), hold.kind(), hold.text(), sinceMs))
                        .ifPresent(this::add);
            }
        }
    }

    /// The hold of a damaged backup passes to the one before it. That of a backup that the operator has deleted or renamed ends.
    private Optional<ListedBackup> bearerOf(Hold hold) {
        return named(hold.backup())
                .flatMap(held ->
                        own.reversed().stream()
                                .filter(each ->
                                        each.counts() && each.nodeTimeMs() <= held.nodeTimeMs())
                                .findFirst());
    }

    private void holdForIncidents() {
        unseen(Kind.LOSS).forEach(this::holdLastBefore);
        for (int i = 1; i < chain.size(); i++) {
            ListedBackup before = chain.get(i - 1);
            before.census()
                    .dropTo(chain.get(i).census(), made.census())
                    .ifPresent(text -> hold(before, Kind.DROP, text));
        }
        unseen(Kind.FLUSH).forEach(this::holdLastBefore);
        // The node may know of a loss at any time since the previous run.
        for (Incident outage : unseen(Kind.OUTAGE)) {
            chain.stream()
                    .filter(backup -> !backup.equals(made))
                    .forEach(backup -> hold(backup, Kind.OUTAGE, outage.text()));
        }
    }

    private List<Incident> unseen(Kind kind) {
        return report.incidents().stream()
                .filter(incident -> incident.kind() == kind && !seen.contains(incident.id()))
                .sorted(Comparator.comparingLong(Incident::timeMs))
                .toList();
    }

    private void holdLastBefore(Incident incident) {
        Stream<ListedBackup> heldForOutage =
                previous.holds().stream()
                        .filter(Hold::isForOutage)
                        .flatMap(hold -> bearerOf(hold).stream());
        Optional<ListedBackup> last =
                lastBefore(incident, Stream.concat(heldForOutage, chain.stream()));
        if (last.isPresent()) {
            hold(last.get(), incident.kind(), incident.text());
            return;
        }
        // The previous run should have seen it. Either it is reported late, or a clock was wrong
        // and it came after the baseline.
        Stream.concat(
                        lastBefore(incident, own.stream().filter(ListedBackup::counts)).stream(),
                        baseline.stream())
                .forEach(backup -> hold(backup, incident.kind(), incident.text()));
    }

    private Optional<ListedBackup> lastBefore(Incident incident, Stream<ListedBackup> inOrder) {
        return inOrder.filter(
                        backup -> backup.nodeTimeMs() <= incident.timeMs() + report.clockAheadMs())
                .reduce((_, later) -> later);
    }

    private void hold(ListedBackup backup, Kind kind, String text) {
        if (backup.counts()) {
            add(new Hold(backup.name(), kind, text, latestNowMs()));
        }
    }

    /// A backup has at most one hold with a time, which a further incident renews. At the limit, the earlier holds stay, because each
    /// run has promised their time.
    private void add(Hold hold) {
        for (int i = 0; i < holds.size(); i++) {
            Hold other = holds.get(i);
            if (isSame(other, hold)) {
                long sinceMs = Math.max(other.sinceMs(), hold.sinceMs());
                holds.set(i, new Hold(other.backup(), other.kind(), other.text(), sinceMs));
                return;
            }
        }
        refused.removeIf(other -> isSame(other, hold));
        long ofItsKind = holds.stream().filter(other -> other.kind() == hold.kind()).count();
        (ofItsKind < hold.kind().holdsMax() ? holds : refused).add(hold);
    }

    private static boolean isSame(Hold one, Hold other) {
        return one.backup().equals(other.backup()) && one.isForOutage() == other.isForOutage();
    }

    /// A hold begins by the later of the two clocks and ends by the earlier, so one wrong clock cannot shorten it.
    private long latestNowMs() {
        return made.timeMs() + Math.max(0, report.clockAheadMs());
    }

    private long earliestNowMs() {
        return made.timeMs() + Math.min(0, report.clockAheadMs());
    }

    private boolean wasCompared(ListedBackup backup) {
        return backup.ledger().isPresent() || seen.contains(backup.name());
    }

    private boolean isFuture(ListedBackup backup) {
        return backup.nodeTimeMs() > made.nodeTimeMs();
    }

    private static boolean isWhole(ListedBackup backup) {
        return backup.state() == ListedBackup.State.WHOLE;
    }

    private Optional<ListedBackup> named(String name) {
        return own.stream().filter(backup -> backup.name().equals(name)).findAny();
    }
}
