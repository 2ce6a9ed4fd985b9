// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.retention.Incident.Kind;
import dev.dunlin.base.retention.ListedBackup.State;
import dev.dunlin.base.retention.SimulatedCluster.Remembered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Nightly backups of a cluster to which everything happens. The oracle knows the true order of backups and incidents, which retention
/// has to work out from names, counts and what the nodes still remember.
final class RetentionSimulation {
    private static final long DAY_MS = Duration.ofDays(1).toMillis();
    private static final int HOLD_DAYS = 12;
    private static final int DAYS = 100;
    private static final String SHOP = "shop";
    private static final String STAGING = "staging";

    /// The backup must stay.
    private static final class Promise {
        final String backup;

        /// Null for a drop, which needs no node.
        final @Nullable Remembered cause;

        /// The true time of the first run that could know of it; 0 before that.
        long noticedMs;

        Promise(String backup, @Nullable Remembered cause) {
            this.backup = backup;
            this.cause = cause;
        }
    }

    private final Random random;
    private final Retention retention;
    private final SimulatedCluster cluster = new SimulatedCluster();

    /// In the true order.
    private final List<ListedBackup> location = new ArrayList<>();

    private final List<Promise> promises = new ArrayList<>();
    private final List<String> wrongDates = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();
    private long trueMs = 20_000 * DAY_MS;
    private long clockErrorMs;
    private boolean misdated;

    /// The last whole backup of the cluster, even if it has been deleted since.
    private @Nullable ListedBackup last;

    /// Whether anything but growth, slow decline and resharding has happened since the last run that had all the facts.
    private boolean eventful = true;

    RetentionSimulation(long seed) {
        random = new Random(seed);
        retention =
                new Retention(
                        random.nextInt(4),
                        Duration.ofDays(random.nextInt(3)),
                        random.nextInt(3),
                        random.nextInt(3),
                        random.nextInt(3),
                        Duration.ofDays(HOLD_DAYS));
        cluster.fill();
    }

    void run() {
        int rarity = 1 + random.nextInt(6);
        for (int day = 0; day < DAYS; day++) {
            trueMs += DAY_MS;
            for (int i = 0; i < 2; i++) {
                happen(random.nextInt(20 * rarity));
            }
            backUp(random.nextInt(12 * rarity));
        }
        calmDown();
    }

    private void happen(int choice) {
        trueMs += 1000;
        int node = random.nextInt(SimulatedCluster.NODES);
        if (choice < 20) {
            trace.add("event " + choice + " on " + node);
        }
        switch (choice) {
            case 0 -> remember(node, Kind.FLUSH);
            case 1 -> {
                remember(node, Kind.FLUSH);
                cluster.change(_ -> 0);
            }
            case 2 -> remember(node, Kind.LOSS);
            case 3 -> cluster.change(keys -> keys / 20);
            case 4 -> cluster.changeDatabase(1, _ -> 0);
            case 5 -> cluster.emptyShard(node);
            case 6, 7, 8 -> cluster.fill();
            case 9 -> forget(each -> each.kind() == Kind.FLUSH);
            case 10 -> forget(_ -> true);
            case 11 -> cluster.resolveLosses(node);
            case 12 -> cluster.downSinceMs[node] = trueMs;
            case 13, 14 -> Arrays.fill(cluster.downSinceMs, 0);
            case 15 ->
                    clockErrorMs =
                            (random.nextLong(801) - 400)
                                    * DAY_MS
                                    / (random.nextBoolean() ? 1 : 100);
            case 16, 17 -> clockErrorMs = 0;
            case 18 -> release();
            case 19 -> backUp(random.nextInt(5));
            default -> {}
        }
        eventful |= choice < 20;
    }

    private void remember(int node, Kind kind) {
        if (cluster.downSinceMs[node] != 0) {
            return;
        }
        var incident = new Remembered(node, kind, trueMs);
        cluster.memory.add(incident);
        if (last != null && last.counts()) {
            promises.add(new Promise(last.name(), incident));
        }
    }

    /// What no run has seen cannot be known.
    private void forget(Predicate<Remembered> which) {
        cluster.memory.removeIf(which);
        promises.removeIf(
                each -> each.noticedMs == 0 && each.cause != null && which.test(each.cause));
    }

    /// The oracle demands a hold only for a clear case: a part with many keys in the last backup has next to none.
    private static boolean isClearDrop(Census before, Census now) {
        boolean counted = !before.shards().isEmpty() && !now.shards().isEmpty();
        return now.keys() * 3 < before.keys()
                || (counted
                        && before.databases().getOrDefault(1, 0L) > 300
                        && now.databases().getOrDefault(1, 0L) == 0)
                || (counted
                        && before.shards().stream()
                                .anyMatch(shard ->
                                        shard.keys() > 300
                                                && now.shards()
                                                        .contains(
                                                                new Census.Part(
                                                                        shard.slots(), 0))));
    }

    private void release() {
        HoldLedger.carrier(location, SHOP)
                .ifPresent(carrier -> {
                    HoldLedger ledger = carrier.ledger().orElseThrow();
                    if (!ledger.holds().isEmpty()) {
                        String name =
                                ledger.holds().get(random.nextInt(ledger.holds().size())).backup();
                        location.set(
                                location.indexOf(carrier),
                                carrier.withLedger(ledger.released(name)));
                        promises.removeIf(each -> each.backup.equals(name));
                    }
                });
    }

    private void backUp(int choice) {
        trueMs += 1000;
        if (random.nextInt(3) == 0) {
            cluster.change(keys -> keys - keys / 10);
        }
        if (random.nextInt(5) == 0) {
            cluster.owners[random.nextInt(SimulatedCluster.SLOTS)] =
                    random.nextInt(SimulatedCluster.NODES);
        }
        Census census = cluster.census();
        var uncounted = new Census(census.keys(), 0, Map.of(), List.of());
        eventful |= choice < 6;
        switch (choice) {
            // By hand, or killed before it has stored its ledger.
            case 0 -> location.add(made(State.WHOLE, SHOP, census));
            case 1 -> location.add(made(State.INCOMPLETE, SHOP, Census.NONE));
            case 2 -> prune(made(State.PARTIAL, SHOP, Census.NONE));
            case 3 -> backUpStaging();
            case 4 -> location.add(made(State.WHOLE, SHOP, uncounted));
            case 5 -> pruneAsEarlierRelease(made(State.WHOLE, SHOP, uncounted));
            default -> {
                promiseForEmptiedSlots();
                prune(made(State.WHOLE, SHOP, census).withKeysBySlot(cluster.keysBySlot()));
            }
        }
    }

    /// A run that prunes must notice that the keys of a former shard are gone, whichever shard has those slots now.
    private void promiseForEmptiedSlots() {
        if (last != null
                && last.census().shards().stream()
                        .anyMatch(shard ->
                                shard.keys() > 300 && cluster.hasNoKeysIn(shard.slots()))) {
            promises.add(new Promise(last.name(), null));
        }
    }

    private ListedBackup made(State state, String clusterId, Census census) {
        boolean byEarlierRelease =
                state == State.WHOLE && clusterId.equals(SHOP) && census.shards().isEmpty();
        String name = "%d.%d".formatted(trueMs / DAY_MS - 20_000, trace.size());
        trace.add(
                name
                        + " "
                        + state
                        + " "
                        + clusterId
                        + (byEarlierRelease ? " by 1.2.0" : "")
                        + " keys="
                        + census.keys()
                        + " clock="
                        + clockErrorMs / (double) DAY_MS);
        var made =
                new ListedBackup(
                        name,
                        trueMs + clockErrorMs,
                        byEarlierRelease ? 0 : -clockErrorMs,
                        state,
                        clusterId,
                        census,
                        Optional.empty());
        if (state == State.WHOLE && clusterId.equals(SHOP)) {
            if (byEarlierRelease && clockErrorMs != 0) {
                misdated = true;
                wrongDates.add(name);
            }
            if (last != null && isClearDrop(last.census(), census)) {
                promises.add(new Promise(last.name(), null));
            }
            last = made;
        }
        return made;
    }

    private void backUpStaging() {
        ListedBackup made =
                made(
                        State.WHOLE,
                        STAGING,
                        new Census(1 + random.nextInt(9), 0, Map.of(), List.of()));
        apply(
                made,
                RetentionRules.plan(retention, location, made, new ClusterReport(List.of(), 0)));
    }

    private void apply(ListedBackup made, RetentionPlan plan) {
        List<String> deleted = plan.deleted();
        trace.add(
                "  deleted "
                        + deleted
                        + ", holds "
                        + plan.ledger().holds().stream()
                                .map(hold -> hold.backup() + hold.kind())
                                .toList());
        assertThat(deleted).doesNotContain(made.name());
        for (ListedBackup backup : location) {
            check(
                    !deleted.contains(backup.name()) || backup.clusterId().equals(made.clusterId()),
                    "another cluster's backup is deleted");
        }
        for (Kind kind : Kind.values()) {
            check(holdsOf(plan, kind) <= kind.holdsMax(), "too many holds");
        }
        plan.refused()
                .forEach(hold ->
                        check(
                                holdsOf(plan, hold.kind()) == hold.kind().holdsMax(),
                                "refused although there is room"));
        location.removeIf(backup -> deleted.contains(backup.name()));
        location.add(made.withLedger(plan.ledger()));
    }

    private static long holdsOf(RetentionPlan plan, Kind kind) {
        return plan.ledger().holds().stream().filter(hold -> hold.kind() == kind).count();
    }

    private void prune(ListedBackup made) {
        List<Hold> before =
                HoldLedger.carrier(location, SHOP)
                        .flatMap(ListedBackup::ledger)
                        .orElse(HoldLedger.NONE)
                        .holds();
        forgiveWrongDates(made);
        RetentionPlan plan =
                RetentionRules.plan(retention, location, made, cluster.report(clockErrorMs));
        apply(made, plan);
        boolean paused = cluster.hasOutage() || !made.counts() || cluster.hasUnresolvedLoss();
        for (Promise promise : promises) {
            if (promise.noticedMs == 0
                    && (promise.cause == null || cluster.visible().contains(promise.cause))) {
                promise.noticedMs = trueMs;
            }
        }
        promises.removeIf(each ->
                each.noticedMs != 0 && !paused && trueMs - each.noticedMs >= HOLD_DAYS * DAY_MS);
        // The operator is warned of these.
        plan.refused()
                .forEach(hold -> promises.removeIf(each -> each.backup.equals(hold.backup())));
        for (Promise promise : promises) {
            check(
                    !plan.deleted().contains(promise.backup),
                    promise.backup + " is deleted despite " + promise.cause);
        }
        check(eventful || before.containsAll(plan.ledger().holds()), "a hold without a cause");
        eventful =
                made.state() != State.WHOLE
                        || clockErrorMs != 0
                        || location.stream().anyMatch(each -> each.timeMs() > trueMs);
    }

    /// Nothing in a backup of 1.2.0 shows that its name has a wrong time. So until the next whole backup with a ledger, another one can be
    /// taken for the last before an incident.
    private void forgiveWrongDates(ListedBackup made) {
        if (misdated) {
            promises.removeIf(each -> each.noticedMs == 0);
        }
        misdated &= made.state() != State.WHOLE;
    }

    /// It knows no holds, so it may delete a held backup, or the one with the ledger.
    private void pruneAsEarlierRelease(ListedBackup made) {
        List<String> deleted = made.counts() ? deletedByEarlierRelease(made) : List.of();
        trace.add("  1.2.0 deleted " + deleted);
        if (HoldLedger.carrier(location, SHOP)
                .filter(each -> deleted.contains(each.name()))
                .isPresent()) {
            promises.clear();
            misdated |= location.stream().anyMatch(each -> wrongDates.contains(each.name()));
        }
        location.removeIf(backup -> deleted.contains(backup.name()));
        promises.removeIf(each -> deleted.contains(each.backup));
        location.add(made);
    }

    /// The rule of 1.2.0 for a cluster that has no loss and no outage.
    private List<String> deletedByEarlierRelease(ListedBackup made) {
        List<String> deleted = new ArrayList<>();
        int newer = 1;
        for (ListedBackup backup :
                location.stream()
                        .sorted(Comparator.comparingLong(ListedBackup::timeMs).reversed())
                        .toList()) {
            long ageMs = made.timeMs() - backup.timeMs();
            if (ageMs < 0 || !backup.clusterId().equals(SHOP)) {
                continue;
            }
            boolean kept =
                    backup.state() == State.INCOMPLETE
                            ? ageMs < DAY_MS
                            : newer < retention.count() || ageMs < retention.age().toMillis();
            if (!kept) {
                deleted.add(backup.name());
            } else if (backup.counts()) {
                newer++;
            }
        }
        return deleted;
    }

    /// In the end no hold is left, and `--keep` and `--keep-days` alone mean what they meant in 1.2.0.
    private void calmDown() {
        Arrays.fill(cluster.downSinceMs, 0);
        forget(each -> each.kind() == Kind.LOSS);
        cluster.fill();
        clockErrorMs = 0;
        trueMs += 500 * DAY_MS;
        eventful = true;
        for (int day = 0; day <= HOLD_DAYS; day++) {
            trueMs += DAY_MS;
            prune(made(State.WHOLE, SHOP, cluster.census()));
        }
        trueMs += DAY_MS;
        ListedBackup made = made(State.WHOLE, SHOP, cluster.census());
        var plain = new Retention(retention.count(), retention.age(), 0, 0, 0, retention.hold());
        RetentionPlan plan = RetentionRules.plan(plain, location, made, cluster.report(0));
        check(plan.deleted().equals(deletedByEarlierRelease(made)), "it differs from 1.2.0");
    }

    private void check(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(
                    otherwise
                            + ", with "
                            + retention
                            + ", after\n"
                            + String.join(
                                    "\n",
                                    trace.subList(Math.max(0, trace.size() - 60), trace.size())));
        }
    }
}
