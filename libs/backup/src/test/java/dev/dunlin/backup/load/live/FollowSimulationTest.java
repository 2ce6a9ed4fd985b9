// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import static dev.dunlin.backup.load.live.SimulatedPrimary.DATABASES;
import static dev.dunlin.backup.load.live.SimulatedPrimary.LARGE_BYTES;
import static dev.dunlin.backup.load.live.SimulatedPrimary.STEP_NS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.follow.Backlog;
import dev.dunlin.backup.follow.CostlyKeyRules.LargeKey;
import dev.dunlin.backup.follow.NameSet;
import dev.dunlin.backup.follow.RoundRules;
import dev.dunlin.backup.follow.RoundRules.Round;
import dev.dunlin.backup.follow.RoundRules.Scope;
import dev.dunlin.backup.load.live.SimulatedPrimary.Event;
import dev.dunlin.backup.load.live.SimulatedPrimary.Value;
import dev.dunlin.backup.load.scan.Verdict;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs [RoundRules] and the verdict against a [SimulatedPrimary]. `-Dfollow.seeds=N` sets the number of runs.
@SuppressWarnings("NullAway.Init")
class FollowSimulationTest {
    private static final int SEEDS = Repetition.of("follow.seeds", 1500, 10_000);
    private static final int LARGE_COPY_STEPS = 20;

    @TempDir Path temp;

    /// An import, and its target.
    private final class Import implements RoundRules.Target {
        final SimulatedPrimary source;
        final List<SortedMap<String, Value>> copies = new ArrayList<>();
        final int batchNames;
        NameSet.Storage backlogStorage = NameSet.Storage.in(temp);
        int leftOut = -1;
        Backlog backlog;
        @Nullable RoundRules rules;
        long copiedNames;
        long largeCopies;
        int scans;
        boolean hasRoom = true;

        Import(SimulatedPrimary source, int batchNames) {
            this.source = source;
            this.batchNames = batchNames;
            for (int i = 0; i < DATABASES; i++) {
                copies.add(new TreeMap<>());
            }
        }

        RoundRules rules() throws IOException {
            if (rules == null) {
                backlog = new Backlog(SlotSet.ALL, backlogStorage);
                source.subscribe(backlog);
                rules =
                        new RoundRules(
                                source,
                                backlog,
                                NameSet.Storage.in(temp),
                                batchNames,
                                source::nowNs);
            }
            return rules;
        }

        /// {@return empty if the connection has failed} The next round has new rules then.
        Optional<Round> round(Scope scope) throws IOException {
            try {
                return Optional.of(rules().round(this, scope));
            } catch (BackupException e) {
                assertThat(e.mayPass()).isTrue();
                close();
                return Optional.empty();
            }
        }

        Verdict finish(int quietSteps) throws IOException {
            while (true) {
                if (round(Scope.LAST).isPresent()) {
                    source.idle(quietSteps);
                    Optional<Round> confirming = round(Scope.CONFIRMING);
                    if (confirming.isPresent()) {
                        return rules().mayLackPadding()
                                ? Verdict.INEXACT
                                : FollowRules.verdict(confirming.orElseThrow());
                    }
                }
            }
        }

        void requireEqual() {
            for (int i = 0; i < DATABASES; i++) {
                copies.get(i).values().removeIf(value -> value.expiresNs() <= source.nowNs());
                assertThat(copies.get(i))
                        .as("database %d", i)
                        .isEqualTo(takes(i) ? source.database(i) : new TreeMap<>());
            }
        }

        void close() throws IOException {
            backlog.close();
            if (rules != null) {
                rules.close();
                rules = null;
            }
        }

        @Override
        public boolean takes(int database) {
            return database != leftOut;
        }

        @Override
        public boolean needsPadding() {
            return true;
        }

        @Override
        public boolean canCopy(List<Integer> databases, String name) {
            return hasRoom;
        }

        @Override
        public long[] copy(List<Integer> databases, List<String> names) throws IOException {
            long[] bytes = new long[names.size()];
            copiedNames += names.size();
            for (int database : databases) {
                for (int i = 0; i < names.size(); i++) {
                    source.step();
                    Value value = source.database(database).get(names.get(i));
                    if (value == null) {
                        copies.get(database).remove(names.get(i));
                        continue;
                    }
                    copies.get(database).put(names.get(i), value);
                    rules().onWritten(database, names.get(i), value.silent());
                    bytes[i] += value.bytes();
                    if (value.bytes() == LARGE_BYTES) {
                        largeCopies++;
                        source.idle(LARGE_COPY_STEPS);
                    }
                }
            }
            return bytes;
        }

        @Override
        public Set<Integer> sweep(IntPredicate databases) throws IOException {
            Set<Integer> remaining = new TreeSet<>();
            for (int i = 0; i < DATABASES; i++) {
                for (String name :
                        databases.test(i)
                                ? List.copyOf(copies.get(i).keySet())
                                : List.<String>of()) {
                    source.step();
                    if (source.database(i).containsKey(name)) {
                        remaining.add(i);
                    } else {
                        copies.get(i).remove(name);
                    }
                }
            }
            return remaining;
        }

        @Override
        public void onScan(Optional<String> reason) {
            scans++;
        }
    }

    /// Each run has its own mixture, and leaves out many kinds of events. Otherwise the frequent scans would repair most mistakes.
    private static List<Event> someEvents(RandomGenerator random) {
        List<Event> events = new ArrayList<>(Collections.nCopies(4, Event.SET));
        for (Event event : Event.values()) {
            int weightMax = event.compareTo(Event.FLUSH_DB) < 0 ? 12 : 2;
            if (random.nextBoolean()) {
                events.addAll(Collections.nCopies(random.nextInt(1, weightMax + 1), event));
            }
        }
        return events;
    }

    /// {@return whether the first verdict was exact}
    private boolean move(RandomGenerator random) throws IOException {
        var source = new SimulatedPrimary(random, random.nextInt(1, 6));
        var move = new Import(source, random.nextInt(1, 4));
        move.leftOut = random.nextInt(-DATABASES, DATABASES);
        if (random.nextInt(10) == 0) {
            move.backlogStorage = new NameSet.Storage(temp, 300, 0);
        }
        source.startClients(someEvents(random), random.nextDouble(0.05, 1));
        source.idle(random.nextInt(30));
        for (int rounds = random.nextInt(1, 12); rounds > 0; rounds--) {
            var _ = move.round(Scope.USUAL);
            source.idle(random.nextInt(5));
        }
        source.stopClientsAfter(random.nextInt(random.nextBoolean() ? 5 : 60));

        boolean exact = move.finish(random.nextInt(10)) == Verdict.EXACT;
        if (exact && !source.isWrittenSinceCounters()) {
            move.requireEqual();
        }

        source.stopClientsAfter(0);
        if (!exact) {
            // The last reset of the statistics may not have been noticed yet.
            var _ = move.round(Scope.USUAL);
        }
        assertThat(move.finish(1)).as("without writers").isEqualTo(Verdict.EXACT);
        move.requireEqual();
        move.close();
        return exact;
    }

    @Test
    void givenAnyEventsBetweenAnyTwoSteps_whenTheVerdictIsExact_thenBothSidesAreEqual() {
        var exact = new AtomicInteger();
        Seeds.forEach(SEEDS, random -> exact.addAndGet(move(random) ? 1 : 0));
        assertThat(exact).hasValueBetween(SEEDS / 4, SEEDS - 1);
    }

    @Test
    void givenASteadyLoadAndALargeBusyKey_whenFollowedForLong_thenTheBacklogAndThePauseStayBounded()
            throws IOException {
        int names = 12;
        var source = new SimulatedPrimary(new Random(1), names);
        var move = new Import(source, 3);
        // Most names do not fit into memory, and they change faster than they are copied.
        move.backlogStorage = new NameSet.Storage(temp, 300, 1 << 20);
        source.startClients(List.of(Event.SET), 2);
        for (int round = 0; round < 100; round++) {
            source.put(
                    source.database(0),
                    "board",
                    new Value(round, LARGE_BYTES, false, Long.MAX_VALUE));
            long before = move.copiedNames;
            if (!move.round(Scope.USUAL).orElseThrow().scanned()) {
                assertThat(move.copiedNames - before).isLessThanOrEqualTo(names + 1);
            }
            assertThat(move.backlog.size()).isLessThanOrEqualTo(names + 1);
        }
        source.put(source.database(0), "board", new Value(-1, LARGE_BYTES, false, Long.MAX_VALUE));
        source.drain();

        // The scan and the first round do not know its cost yet.
        assertThat((move.largeCopies - 2) * LARGE_COPY_STEPS * STEP_NS)
                .isBetween(1L, source.nowNs() / 50);
        assertThat(move.rules().deferred().largeKeys())
                .map(LargeKey::name)
                .containsExactly("board");
        source.stopClientsAfter(0);
        long before = move.largeCopies;
        assertThat(move.finish(1)).isEqualTo(Verdict.EXACT);
        assertThat(move.largeCopies - before).isEqualTo(1);
        move.requireEqual();
        move.close();
    }

    @Test
    void givenNoRoomForALargeBusyKey_whenItIsDue_thenItWaitsUntilThereIsRoom() throws IOException {
        var source = new SimulatedPrimary(new Random(1), 1);
        var move = new Import(source, 3);
        source.put(source.database(0), "board", new Value(0, LARGE_BYTES, false, Long.MAX_VALUE));
        for (int round = 1; round <= 4; round++) {
            var _ = move.round(Scope.USUAL);
            move.hasRoom = round < 2;
            source.put(
                    source.database(0),
                    "board",
                    new Value(round, LARGE_BYTES, false, Long.MAX_VALUE));
            source.idle(100 * LARGE_COPY_STEPS);
        }
        assertThat(move.largeCopies).isEqualTo(2);

        move.hasRoom = true;
        var _ = move.round(Scope.USUAL);
        move.requireEqual();
        move.close();
    }

    @Test
    void givenRegularFlushes_whenFollowed_thenNothingIsScannedAgain() throws IOException {
        var source = new SimulatedPrimary(new Random(1), 5);
        var move = new Import(source, 3);
        source.startClients(List.of(Event.SET, Event.SET, Event.FLUSH_DB), 0.5);
        for (int round = 0; round < 50; round++) {
            var _ = move.round(Scope.USUAL);
        }

        assertThat(move.scans).isEqualTo(1);
        move.close();
    }
}
