// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.StandbyPosition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Shards whose logs are marked by the rules of [FeedState], as a node marks them. The data of a slot is the list of its writes' numbers.
final class SimulatedSource {
    static final int SLOTS = 6;

    /// The number of the write that deletes a slot's keys.
    static final int DELETE = 0;

    /// A write, or a mark if `state` is not null. Each record takes one offset.
    record Entry(int slot, int write, @Nullable FeedState state) {}

    final class Shard {
        final String id;
        final List<Entry> log = new ArrayList<>();
        FeedState state;
        int backlogStart;

        /// How far its clock is behind.
        int slowBy;

        /// The replicas have at least so many records.
        private int replicated;

        Shard(String id) {
            this.id = id;
            state = FeedState.of(id, name());
            store(state);
        }

        List<Integer> data(int slot) {
            return data(slot, log.size());
        }

        List<Integer> data(int slot, int offset) {
            List<Integer> data = new ArrayList<>();
            for (int i = 0; i < Math.min(offset, log.size()); i++) {
                Entry entry = log.get(i);
                if (entry.state() == null && entry.slot() == slot) {
                    apply(data, entry.write());
                }
            }
            return data;
        }

        FeedReport report() {
            return new FeedReport(
                    state,
                    StandbyPosition.NONE,
                    true,
                    slotsOf(this),
                    true,
                    log.size(),
                    0,
                    backlogStart,
                    serial,
                    new FeedReport.Shape(false, 1, true, false, 1, 1, false),
                    new FeedReport.Member("", false, false, true, ClusterRole.NONE));
        }

        private void store(FeedState changed) {
            FeedState next =
                    changed.notingBreaks(state, SlotSet.EMPTY, ++serial - slowBy)
                            .notingArrivals(state, id, Map.of(), serial - slowBy);
            state =
                    state.owned().isEmpty()
                            ? next.beginningAt(new LogPosition(next.history(), log.size()))
                            : next;
            log.add(new Entry(-1, 0, state));
        }

        private void refresh() {
            SlotSet moving = migration == null ? SlotSet.EMPTY : SlotSet.of(migration.slot);
            SlotSet released =
                    migration != null && migration.handover != null && migration.from.equals(this)
                            ? moving
                            : SlotSet.EMPTY;
            FeedState next = state.owning(slotsOf(this).minus(released), moving);
            if (!next.equals(state)) {
                store(next);
            }
            state.owned().forEach(slot -> states.get(slot).add(data(slot)));
        }

        private void delete(int slot) {
            FeedState next = state.voiding(SlotSet.of(slot));
            if (!next.equals(state)) {
                store(next);
            }
            log.add(new Entry(slot, DELETE, null));
        }
    }

    private static final class Migration {
        final int slot;
        final Shard from;
        final Shard to;
        @Nullable FeedTransfer handover;
        boolean expected;

        Migration(int slot, Shard from, Shard to) {
            this.slot = slot;
            this.from = from;
            this.to = to;
        }
    }

    final List<Shard> shards = new ArrayList<>();
    final List<Shard> owners = new ArrayList<>();

    /// For each slot, all data that an owner has ever had.
    final List<Set<List<Integer>>> states = new ArrayList<>();

    /// The planted bug: the old owner deletes the keys while its log still owns the slot.
    boolean deletesWhileOwning;

    private final RandomGenerator random;
    private @Nullable Migration migration;
    private int serial;

    SimulatedSource(RandomGenerator random) {
        this.random = random;
        IntStream.range(0, 3).forEach(_ -> shards.add(new Shard(name())));
        for (int slot = 0; slot < SLOTS; slot++) {
            owners.add(shards.get(slot % shards.size()));
            states.add(new HashSet<>());
        }
        shards.forEach(Shard::refresh);
        shards.forEach(shard -> shard.replicated = shard.log.size());
    }

    static void apply(List<Integer> data, int write) {
        if (write == DELETE) {
            data.clear();
        } else {
            data.add(write);
        }
    }

    /// The mark has no slot, and the time stands in the place of its write.
    void markTime() {
        shards.forEach(shard -> shard.log.add(new Entry(-1, serial, null)));
    }

    private String name() {
        return "n" + ++serial;
    }

    private SlotSet slotsOf(Shard shard) {
        var slots = SlotSet.builder();
        IntStream.range(0, owners.size())
                .filter(slot -> owners.get(slot).equals(shard))
                .forEach(slots::add);
        return slots.build();
    }

    Shard anyShard() {
        return shards.get(random.nextInt(shards.size()));
    }

    void write() {
        int slot = random.nextInt(SLOTS);
        Migration moving = migration != null && migration.slot == slot ? migration : null;
        if (moving == null || moving.handover == null) {
            var entry = new Entry(slot, ++serial, null);
            owners.get(slot).log.add(entry);
            owners.get(slot).refresh();
            if (moving != null) {
                moving.to.log.add(entry);
            }
        }
    }

    /// Takes the next step of a migration: copy, release, expect, take.
    void migrate() {
        Migration now = migration;
        if (now == null) {
            beginMigration(random.nextInt(SLOTS), anyShard());
        } else if (now.handover == null) {
            if (deletesWhileOwning) {
                now.from.delete(now.slot);
            }
            now.handover =
                    new FeedTransfer(
                            SlotSet.of(now.slot), now.from.id, now.from.log.size(), name());
            now.from.store(now.from.state.handingOver(now.handover));
        } else if (!now.expected) {
            now.expected = true;
            now.to.store(now.to.state.handingOver(now.handover));
            now.to.replicated = now.to.log.size();
        } else {
            owners.set(now.slot, now.to);
            endMigration();
        }
    }

    private void beginMigration(int slot, Shard to) {
        Shard from = owners.get(slot);
        if (!from.equals(to)) {
            migration = new Migration(slot, from, to);
            to.delete(slot);
            from.data(slot).forEach(write -> to.log.add(new Entry(slot, write, null)));
        }
    }

    /// Migrates all slots of a shard to the others.
    void drain(Shard shard) {
        endMigration();
        slotsOf(shard)
                .forEach(slot -> {
                    while (owners.get(slot).equals(shard)) {
                        beginMigration(slot, anyShard());
                        while (migration != null) {
                            migrate();
                        }
                    }
                });
    }

    /// The shard that has not got the slot deletes its copy.
    void endMigration() {
        Migration ended = migration;
        if (ended != null) {
            Shard owner = owners.get(ended.slot);
            owner.store(owner.state.owning(slotsOf(owner), SlotSet.of(ended.slot)));
            migration = null;
            shards.forEach(Shard::refresh);
            (owner.equals(ended.from) ? ended.to : ended.from).delete(ended.slot);
        }
    }

    LossRules.Source reports() {
        return new LossRules.Source(
                shards.stream().collect(Collectors.toMap(shard -> shard.id, shard -> shard.state)),
                true);
    }

    /// The shard is gone, and a new one gets its slots with the data of one of its earlier records.
    ///
    /// @param fromArchive whether the new shard is told how far that data goes
    void recover(Shard lost, int records, boolean fromArchive) {
        endMigration();
        SlotSet slots = slotsOf(lost);
        int offset = Math.max(lost.replicated, lost.log.size() - records);
        var spare = new Shard(name());
        spare.slowBy = lost.slowBy;
        shards.set(shards.indexOf(lost), spare);
        slots.forEach(slot -> {
            owners.set(slot, spare);
            lost.data(slot, offset).forEach(write -> spare.log.add(new Entry(slot, write, null)));
        });
        if (fromArchive) {
            var loaded =
                    new SlotOrigin(slots, lost.id, new LogPosition(lost.state.history(), offset));
            spare.store(spare.state.noting(spare.state.notes().recovering(List.of(loaded))));
        }
        spare.refresh();
        spare.replicated = spare.log.size();
    }

    /// All nodes of a shard lose the records from an offset on.
    ///
    /// @param replaced whether a new shard gets the slots from a backup; else the shard restarts from old files
    void loseFrom(Shard shard, int offset, boolean replaced) {
        shard.replicated = offset;
        if (replaced) {
            recover(shard, shard.log.size(), false);
        } else {
            fork(shard, shard.log.size(), false);
        }
    }

    /// @param lost how many records the new primary may lack
    void failOver(Shard shard, int lost) {
        fork(shard, lost, true);
    }

    /// @param automatic false for a restart from old files, or a forced takeover
    void fork(Shard shard, int lost, boolean automatic) {
        shard.log
                .subList(Math.max(shard.replicated, shard.log.size() - lost), shard.log.size())
                .clear();
        shard.backlogStart = Math.min(shard.backlogStart, shard.log.size());
        shard.state =
                shard.log.stream()
                        .flatMap(entry -> Stream.ofNullable(entry.state()))
                        .toList()
                        .getLast();
        SlotSet moving = migration == null ? SlotSet.EMPTY : SlotSet.of(migration.slot);
        shard.store(
                shard.state
                        .owning(slotsOf(shard), moving)
                        .continued(
                                name(),
                                new LogPosition(shard.state.history(), shard.log.size()),
                                automatic));
        shard.replicated = shard.log.size();
        endMigration();
        shard.refresh();
    }
}
