// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs [FeedRules] between a simulated source and a simulated standby. Both fail over and migrate slots, and the follower restarts.
class FeedSimulationTest {
    private static final int SEEDS = Repetition.of("feed.seeds", 100, 300);
    private static final int STEPS = 400;

    enum Mode {
        /// Failovers of the source lose nothing, and its backlog has everything.
        LOSSLESS,
        /// Failovers lose records, backlogs are cut, and waits for another feed time out.
        LOSSY,
        BATCH_APPLIED_TWICE,
        MIGRATION_DELETE_APPLIED
    }

    /// What keeps the follower from seeing the loss of a shard.
    enum Cover {
        NOTHING,
        SLOW_CLOCK,
        /// The shard gives its slots away, and is removed.
        REMOVAL,
        /// The shard gives its slots away, and restarts from the same old files again.
        SECOND_LOSS
    }

    /// What a shard of the standby has stored. It is not changed afterwards.
    private record Stored(
            SlotSet slots, Map<Integer, List<Integer>> data, StandbyPosition position) {}

    private static final class World {
        private final RandomGenerator random;
        private final Mode mode;
        private final SimulatedSource source;

        /// For each shard of the standby, the versions that a failover may return to. The last one is current.
        private final List<List<Stored>> standby = new ArrayList<>();

        private FeedRules rules = new FeedRules(List.of());
        private final Set<String> connected = new HashSet<>();
        private final Map<String, SlotSet> loading = new HashMap<>();
        private final List<Write.OnKeys> pending = new ArrayList<>();
        private int copies;

        /// Whether a copy needs no proof, as after `--accept-source`.
        private boolean trustsSource;

        private boolean afterDisaster;
        private boolean waitsTimeOut;

        World(RandomGenerator random, Mode mode) {
            this.random = random;
            this.mode = mode;
            waitsTimeOut = mode == Mode.LOSSY;
            source = new SimulatedSource(random);
            source.deletesWhileOwning = mode == Mode.MIGRATION_DELETE_APPLIED;
            Stream.of("0-1", "2-3", "4-5")
                    .forEach(slots ->
                            standby.add(
                                    new ArrayList<>(
                                            List.of(
                                                    new Stored(
                                                            SlotSet.parse(slots),
                                                            Map.of(),
                                                            StandbyPosition.NONE)))));
        }

        /// {@return how many copies were made after the first}
        int run() {
            settle();
            standby.forEach(versions -> versions.subList(0, versions.size() - 1).clear());
            copies = 0;
            for (int step = 0; step < STEPS; step++) {
                step(random.nextInt(100));
            }
            source.endMigration();
            settle();
            for (List<Stored> versions : standby) {
                Stored shard = versions.getLast();
                assertThat(shard.position().incomplete(shard.slots())).isEqualTo(SlotSet.EMPTY);
                shard.slots()
                        .forEach(slot ->
                                assertThat(dataOf(shard, slot))
                                        .as("slot %d in the end", slot)
                                        .isEqualTo(source.owners.get(slot).data(slot)));
            }
            return copies;
        }

        /// Loses writes of a shard other than by an automatic failover, while the follower runs or is away.
        ///
        /// @return whether the standby has kept slots
        boolean runIntoDisaster() {
            settle();
            IntStream.range(0, 20).forEach(_ -> step(random.nextInt(32)));
            source.endMigration();
            settle();
            for (int write = 0; write < 20; write++) {
                source.write();
                if (random.nextBoolean()) {
                    follow(source.anyShard());
                }
            }
            if (random.nextBoolean()) {
                settle();
            }
            breakStandby(2);
            Map<Integer, List<Integer>> before = standbyData();
            SimulatedSource.Shard lost = source.anyShard();
            int records = random.nextInt(6);
            int kind = random.nextInt(3);
            if (kind == 0) {
                source.fork(lost, records, false);
            } else {
                source.recover(lost, records, kind == 1);
            }
            afterDisaster = true;
            Map<Integer, List<Integer>> left = sourceData();
            boolean migrates = random.nextBoolean();
            for (int step = random.nextInt(20); step > 0; step--) {
                // Later events must not hide the loss.
                switch (random.nextInt(6)) {
                    case 0 -> source.failOver(source.anyShard(), 0);
                    case 1, 2 -> source.write();
                    default -> {
                        if (migrates) {
                            source.migrate();
                        }
                    }
                }
            }
            source.endMigration();
            settle();
            breakStandby(2);
            settle();

            before.forEach((slot, had) -> {
                assertThat(standbyData().get(slot))
                        .as("writes of slot %d are destroyed", slot)
                        .containsAll(had);
                if (!rules.kept().contains(slot)) {
                    assertThat(left.get(slot)).containsAll(had);
                    assertThat(standbyData().get(slot)).isEqualTo(sourceData().get(slot));
                }
            });
            if (records == 0 && (kind == 0 || (kind == 1 && !migrates))) {
                assertThat(rules.kept()).as("nothing was lost").isEqualTo(SlotSet.EMPTY);
            }
            boolean kept = !rules.kept().isEmpty();
            trustsSource = true;
            settle();
            assertThat(standbyData()).isEqualTo(sourceData());
            assertThat(rules.kept()).isEqualTo(SlotSet.EMPTY);
            return kept;
        }

        /// While the follower is away, slots migrate, and a shard then loses some of what has come since.
        void runIntoLossAfterMigrations(Cover cover) {
            settle();
            IntStream.range(0, 60).forEach(_ -> step(random.nextInt(32)));
            source.endMigration();
            source.markTime();
            settle();
            Map<Integer, List<Integer>> before = standbyData();
            breakStandby(2);
            SimulatedSource.Shard lost = source.anyShard();
            int read = random.nextInt(4) == 0 ? 2 : lost.log.size();
            IntStream.range(0, 40).forEach(_ -> step(random.nextInt(32)));
            source.endMigration();
            int index = source.shards.indexOf(lost);
            int offset = random.nextInt(read, lost.log.size() + 1);
            // Two feeds may wait for each other, if one has lost the mark of a handover.
            waitsTimeOut = true;
            lost.slowBy = cover == Cover.SLOW_CLOCK ? 1_000_000 : 0;
            source.loseFrom(lost, offset, cover != Cover.SECOND_LOSS && random.nextBoolean());
            if (cover == Cover.REMOVAL) {
                source.drain(source.shards.get(index));
                source.shards.remove(index);
            } else if (cover == Cover.SECOND_LOSS) {
                source.drain(lost);
                source.loseFrom(lost, offset, false);
            }
            afterDisaster = true;
            IntStream.range(0, random.nextInt(40)).forEach(_ -> step(random.nextInt(32)));
            source.endMigration();
            source.markTime();
            source.shards.forEach(
                    shard -> shard.backlogStart = random.nextBoolean() ? 0 : shard.log.size());
            settle();
            breakStandby(2);
            settle();

            before.forEach((slot, had) ->
                    assertThat(standbyData().get(slot))
                            .as("writes of slot %d are destroyed", slot)
                            .containsAll(had));
            trustsSource = true;
            settle();
            assertThat(standbyData()).isEqualTo(sourceData());
        }

        private Map<Integer, List<Integer>> standbyData() {
            Map<Integer, List<Integer>> data = new HashMap<>();
            standby.stream()
                    .map(List::getLast)
                    .forEach(shard ->
                            shard.slots().forEach(slot -> data.put(slot, dataOf(shard, slot))));
            return data;
        }

        private Map<Integer, List<Integer>> sourceData() {
            Map<Integer, List<Integer>> data = new HashMap<>();
            IntStream.range(0, SimulatedSource.SLOTS)
                    .forEach(slot -> data.put(slot, source.owners.get(slot).data(slot)));
            return data;
        }

        private void step(int dice) {
            if (dice < 20) {
                source.write();
            } else if (dice < 32) {
                source.migrate();
            } else if (dice < 33) {
                source.endMigration();
            } else if (dice < 34) {
                SimulatedSource.Shard shard = source.anyShard();
                source.failOver(shard, mode == Mode.LOSSY ? random.nextInt(6) : 0);
                connected.remove(shard.id);
                loading.remove(shard.id);
            } else if (dice < 35 && mode == Mode.LOSSY) {
                SimulatedSource.Shard shard = source.anyShard();
                shard.backlogStart = shard.log.size();
                connected.remove(shard.id);
                loading.remove(shard.id);
            } else if (dice < 41) {
                breakStandby(dice % 3);
            } else if (dice < 55) {
                flush(_ -> true);
            } else {
                SimulatedSource.Shard shard = source.anyShard();
                IntStream.rangeClosed(0, random.nextInt(4)).forEach(_ -> follow(shard));
            }
        }

        /// Only some shards take the last batch. Then one may fail over or give a slot away, and a new follower begins.
        private void breakStandby(int kind) {
            flush(_ -> random.nextBoolean());
            List<Stored> versions = standby.get(random.nextInt(standby.size()));
            if (kind == 0) {
                versions.subList(Math.max(1, versions.size() - random.nextInt(4)), versions.size())
                        .clear();
            } else if (kind == 1 && versions.getLast().slots().count() > 1) {
                move(versions, standby.get(random.nextInt(standby.size())));
            }
            rules =
                    new FeedRules(
                            standby.stream()
                                    .map(List::getLast)
                                    .flatMap(shard ->
                                            Cursor.of(shard.position(), shard.slots()).stream())
                                    .toList());
            connected.clear();
            loading.clear();
        }

        private static void move(List<Stored> from, List<Stored> to) {
            Stored old = from.getLast();
            int slot = old.slots().next(0);
            SlotSet moved = SlotSet.of(slot);
            from.clear();
            from.add(new Stored(old.slots().minus(moved), old.data(), old.position()));
            Stored target = to.getLast();
            Map<Integer, List<Integer>> data = new HashMap<>(target.data());
            data.put(slot, dataOf(old, slot));
            to.clear();
            to.add(
                    new Stored(
                            target.slots().union(moved),
                            data,
                            target.position().replacing(moved, old.position())));
        }

        private void settle() {
            for (int round = 0; round < 10 * STEPS; round++) {
                if (source.shards.stream().filter(this::follow).toList().isEmpty()) {
                    break;
                }
            }
            flush(_ -> true);
        }

        /// Does what `FeedInput` does next. {@return whether there was something to do}
        private boolean follow(SimulatedSource.Shard shard) {
            rules.onReports(source.reports());
            SlotSet slots = loading.remove(shard.id);
            if (slots != null) {
                slots.forEach(slot ->
                        dataAtPosition(shard, slot)
                                .forEach(write -> pending.add(write(slot, write))));
                rules.endCopy(shard.id, slots);
                return true;
            }
            if (connected.add(shard.id)) {
                assertThat(rules.connect(shard.report())).isNotNull();
                return true;
            }
            int offset = (int) requireNonNull(rules.position(shard.id)).offset();
            if (offset < shard.log.size()) {
                read(shard.id, offset + 1, shard.log.get(offset));
                return true;
            }
            SlotSet stale = rules.stale(shard.id);
            if (!stale.isEmpty() && !trustsSource) {
                LossRules.Verdict verdict = LossRules.judge(rules, shard.id, source.reports());
                stale = verdict.harmless();
                rules.keep(verdict.lacking());
            }
            if (!stale.isEmpty() && loading.isEmpty()) {
                copies++;
                rules.beginCopy(shard.id, stale);
                stale.forEach(slot -> pending.add(write(slot, SimulatedSource.DELETE)));
                loading.put(shard.id, stale);
            }
            return !stale.isEmpty();
        }

        /// {@return the slot in the snapshot} The log rests at its offset during a copy.
        private List<Integer> dataAtPosition(SimulatedSource.Shard shard, int slot) {
            return shard.data(slot, (int) requireNonNull(rules.position(shard.id)).offset());
        }

        private void read(String feed, int endOffset, SimulatedSource.Entry entry) {
            FeedState mark = entry.state();
            if (mark == null && entry.slot() < 0) {
                rules.onTime(feed, endOffset, 0, entry.write(), true);
            } else if (mark == null) {
                Change change =
                        rules.onWrites(
                                feed,
                                endOffset,
                                0,
                                List.of(write(entry.slot(), entry.write())),
                                true);
                if (change != null) {
                    change.writes().forEach(write -> pending.add((Write.OnKeys) write));
                }
            } else if (!mayProgress(rules.awaitedFeed(feed, mark))
                    || (waitsTimeOut && random.nextInt(20) == 0)) {
                rules.onState(feed, endOffset, FeedState.parse(mark.toString()));
            }
        }

        /// A wait for a shard that is gone, or for a mark that it has lost, ends.
        private boolean mayProgress(@Nullable String awaited) {
            return awaited != null
                    && !(afterDisaster
                            && source.shards.stream()
                                    .noneMatch(shard ->
                                            shard.id.equals(awaited) && !isReadToItsEnd(shard)));
        }

        private boolean isReadToItsEnd(SimulatedSource.Shard shard) {
            return connected.contains(shard.id)
                    && requireNonNull(rules.position(shard.id)).offset() >= shard.log.size();
        }

        /// The number of the write stands in the place of the database.
        private static Write.OnKeys write(int slot, int number) {
            return new Write.OnKeys(number, slot, List.of());
        }

        private static List<Integer> dataOf(Stored shard, int slot) {
            return shard.data().getOrDefault(slot, List.of());
        }

        private void flush(Predicate<Stored> takesBatch) {
            standby.stream()
                    .filter(versions -> takesBatch.test(versions.getLast()))
                    .forEach(versions -> versions.add(checked(applyBatch(versions.getLast()))));
            if (mode != Mode.BATCH_APPLIED_TWICE || random.nextInt(10) > 0) {
                pending.clear();
            }
        }

        private Stored applyBatch(Stored shard) {
            Map<Integer, List<Integer>> data = new HashMap<>();
            shard.slots().forEach(slot -> data.put(slot, new ArrayList<>(dataOf(shard, slot))));
            for (Write.OnKeys write : pending) {
                SimulatedSource.apply(
                        data.getOrDefault(write.slot(), new ArrayList<>()), write.database());
            }
            var part =
                    new StandbyPosition.Part(
                            shard.slots(),
                            1,
                            shard.slots().minus(rules.complete()),
                            Cursor.text(rules.cursors(shard.slots())));
            return new Stored(shard.slots(), data, new StandbyPosition("", List.of(part)));
        }

        private Stored checked(Stored shard) {
            shard.slots()
                    .minus(shard.position().incomplete(shard.slots()))
                    .forEach(slot -> {
                        if (!source.states.get(slot).contains(dataOf(shard, slot))) {
                            throw new AssertionError(
                                    "slot "
                                            + slot
                                            + " is no prefix of a history: "
                                            + dataOf(shard, slot));
                        }
                    });
            return shard;
        }
    }

    @Test
    void givenASourceThatLosesNothing_whenAllFailsOverAndMigrates_thenNoSlotIsCopiedAgain() {
        Seeds.forEach(SEEDS, random -> assertThat(new World(random, Mode.LOSSLESS).run()).isZero());
    }

    @Test
    void givenForksAndGaps_whenFollowed_thenEachCompleteSlotIsAPrefixAndAllEndsEqual() {
        var copies = new AtomicInteger();

        Seeds.forEach(SEEDS, random -> copies.addAndGet(new World(random, Mode.LOSSY).run()));

        assertThat(copies).hasPositiveValue();
    }

    @Test
    void givenASourceThatLosesWritesOtherwise_whenFollowed_thenTheStandbyKeepsThemUntilTold() {
        var questions = new AtomicInteger();

        Seeds.forEach(
                SEEDS,
                random ->
                        questions.addAndGet(
                                new World(random, Mode.LOSSLESS).runIntoDisaster() ? 1 : 0));

        assertThat(questions).hasValueBetween(1, SEEDS - 1);
    }

    @ParameterizedTest
    @EnumSource
    void givenSlotsThatMigrateUnseen_whenTheirNewShardLosesThem_thenTheStandbyKeepsThemUntilTold(
            Cover cover) {
        Seeds.forEach(
                SEEDS,
                random -> new World(random, Mode.LOSSLESS).runIntoLossAfterMigrations(cover));
    }

    @Test
    void givenAStandbyThatCopiesUnasked_whenSimulated_thenTheLossIsFound() {
        assertThatThrownBy(() ->
                        IntStream.range(0, 20)
                                .forEach(seed -> {
                                    var world =
                                            new World(new SplittableRandom(seed), Mode.LOSSLESS);
                                    world.trustsSource = true;
                                    world.runIntoDisaster();
                                }))
                .hasMessageContaining("are destroyed");
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH_APPLIED_TWICE", "MIGRATION_DELETE_APPLIED"})
    void givenAPlantedBug_whenSimulated_thenItIsFound(Mode bug) {
        assertThatThrownBy(() ->
                        IntStream.range(0, 20)
                                .forEach(seed -> new World(new SplittableRandom(seed), bug).run()))
                .hasMessageContaining("no prefix");
    }
}
