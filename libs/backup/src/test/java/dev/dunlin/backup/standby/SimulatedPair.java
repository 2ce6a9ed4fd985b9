// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.standby.PairRules.RoleChange;
import dev.dunlin.backup.standby.PairRules.Side;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Two clusters with clients, replication, failovers and a follower in each region, in virtual time.
/// The invariants are checked after each change of a role and each failover.
final class SimulatedPair {
    static final String BOTH_WRITABLE = "a slot is writable on both sides";
    static final String LOST_WRITE = "an acknowledged write is lost";
    static final String COPIED_AGAIN = "a shard must be copied again";

    private static final int TRACE_LINES = 60;
    private static final long WAIT_MS_MAX = 120_000;

    /// A planted bug. Each takes one safeguard away.
    enum Bug {
        NONE,
        NO_CATCH_UP,
        DEMOTION_NOT_REPLICATED,
        LAST_WRITES_NOT_REPLICATED,
        DECISION_NOT_REPLICATED,
        OFFLINE_REPLICA_IGNORED,
        UNDO_WITHOUT_FENCE,
        SHARED_CLAIM,
        FOLLOWER_TRUSTS_PROMOTION
    }

    private record Event(long atMs, long sequence, Runnable work) {}

    final Random random;
    final Bug bug;

    private final List<SimulatedShard> standby;
    private final List<SimulatedShard> old;
    private final List<SimulatedShard> all;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::atMs).thenComparingLong(Event::sequence));
    private final ArrayDeque<String> trace = new ArrayDeque<>();
    private final BitSet acknowledged = new BitSet();
    private @Nullable List<Runnable> delayed;
    private boolean faulty;
    private long nowMs = 1;
    private long sequence;
    private int writes;
    private int runs;

    SimulatedPair(Random random, Bug bug) {
        this.random = random;
        this.bug = bug;
        var active = new Pairing("p", Pairing.Role.ACTIVE, 1, random.nextBoolean());
        standby = cluster(7000, active.as(Pairing.Role.STANDBY));
        old = cluster(8000, active);
        all = Stream.concat(standby.stream(), old.stream()).toList();
        standby.forEach(shard -> old.forEach(source -> shard.follow(source, nowMs)));
        for (SimulatedShard shard : all) {
            shard.replicate();
            repeat(random.nextBoolean() ? 30 : 600, shard::replicate);
        }
        repeat(60, this::write);
        repeat(300, new Follower(Side.OWN)::attend);
        repeat(600, new Follower(Side.OTHER)::attend);
    }

    private List<SimulatedShard> cluster(int port, Pairing role) {
        int count = 1 + random.nextInt(3);
        boolean lossless = random.nextInt(3) == 0;
        return IntStream.range(0, count)
                .mapToObj(index ->
                        new SimulatedShard(
                                port + index,
                                SlotSet.parse(
                                        index * Slot.COUNT / count
                                                + "-"
                                                + ((index + 1) * Slot.COUNT / count - 1)),
                                lossless,
                                role))
                .toList();
    }

    List<SimulatedShard> at(Side side) {
        return side == Side.OWN ? standby : old;
    }

    SimulatedShard at(HostPort address) {
        return all.stream().filter(shard -> shard.address.equals(address)).findAny().orElseThrow();
    }

    int nextRun() {
        return ++runs;
    }

    // ---- Time ----

    long nowMs() {
        return nowMs;
    }

    void after(long delayMs, Runnable work) {
        events.add(new Event(nowMs + delayMs, sequence++, work));
    }

    private void repeat(int periodMsMax, Runnable work) {
        after(
                1 + random.nextInt(periodMsMax),
                () -> {
                    work.run();
                    repeat(periodMsMax, work);
                });
    }

    void runUntil(BooleanSupplier reached) {
        long deadlineMs = nowMs + WAIT_MS_MAX;
        while (!reached.getAsBoolean()) {
            Event next = events.remove();
            nowMs = next.atMs();
            require(nowMs < deadlineMs, "a run does not end");
            next.work().run();
        }
    }

    void runFor(long timeMs) {
        long endMs = nowMs + timeMs;
        runUntil(() -> nowMs >= endMs);
    }

    // ---- Faults ----

    void beginFaults() {
        faulty = true;
    }

    void heal() {
        faulty = false;
        all.forEach(shard -> shard.replicaOnline(true));
        note("healed");
    }

    /// {@return true once in so many calls, while there are faults}
    boolean strikes(int rarity) {
        return faulty && random.nextInt(rarity) == 0;
    }

    /// Each shard may fail over, and its replica may go offline or return.
    void shake(int rarity) {
        for (SimulatedShard shard : all) {
            if (strikes(rarity)) {
                failOver(shard);
            }
            if (strikes(shard.replicaOnline() ? 4 * rarity : rarity)) {
                shard.replicaOnline(!shard.replicaOnline());
                note(shard.address + " has its replica online: " + shard.replicaOnline());
            }
        }
    }

    void failOver(SimulatedShard shard) {
        acknowledged.andNot(shard.failOver());
        note(shard.address + " fails over to " + shard.role());
        check();
    }

    /// Lets time pass. {@return the changes of role that followers have sent meanwhile, none of which has arrived}
    List<Runnable> delayFollowers(long timeMs) {
        List<Runnable> requests = new ArrayList<>();
        delayed = requests;
        runFor(timeMs);
        delayed = null;
        return requests;
    }

    // ---- Clients and followers ----

    private void write() {
        int write = writes++;
        for (SimulatedShard shard : all) {
            if (!shard.role().refusesWrites()
                    && shard.slots.contains(SimulatedShard.slotOf(write))) {
                shard.accept(write);
                acknowledged.set(write);
            }
        }
    }

    /// {@return whether the shard agrees}
    boolean change(String sender, RoleChange change) {
        SimulatedShard shard = at(change.shard().address());
        Pairing before = shard.role();
        boolean agrees = shard.change(change);
        if (!shard.role().equals(before)) {
            note(sender + " makes " + shard.address + " " + shard.role());
            check();
            require(
                    before.role() == Pairing.Role.STANDBY
                            || shard.role().role() != Pairing.Role.STANDBY
                            || !change.position().parts().isEmpty(),
                    COPIED_AGAIN);
        }
        return agrees;
    }

    /// Drives [PairRules] as [StandbyFollower] does. Its reports differ in age.
    private final class Follower {
        private final Side home;
        private final Map<SimulatedShard, NodeReport> seen = new LinkedHashMap<>();

        Follower(Side home) {
            this.home = home;
        }

        private PrimaryReports poll(Side side) {
            return PrimaryReports.of(
                    at(side).stream()
                            .map(shard ->
                                    seen.compute(
                                            shard,
                                            (_, last) ->
                                                    last != null && strikes(3)
                                                            ? last
                                                            : shard.report(nowMs)))
                            .toList(),
                    null);
        }

        private List<SimulatedShard> cluster(Side side) {
            return at(side == Side.OWN ? home : home.opposite());
        }

        void attend() {
            PairRules.Decision decision =
                    PairRules.decide(
                            poll(home),
                            poll(home.opposite()),
                            new PairRules.Options(home == Side.OWN, false, "new"));
            if (decision instanceof PairRules.Decision.Change change) {
                change.changes().forEach(this::send);
            } else if (decision instanceof PairRules.Decision.Follow follow) {
                follow.changes().forEach(this::send);
                for (SimulatedShard shard : cluster(follow.standby())) {
                    if (shard.role().equals(follow.pairing()) && !strikes(4)) {
                        cluster(follow.standby().opposite())
                                .forEach(source -> shard.follow(source, nowMs));
                    }
                }
            }
        }

        /// As [ClusterPair#apply].
        private void send(RoleChange change) {
            PairRules.Premise premise = change.premise().orElse(null);
            if (premise != null && bug != Bug.FOLLOWER_TRUSTS_PROMOTION) {
                SimulatedShard decider = cluster(premise.side()).getFirst();
                decider.replicate();
                if (!decider.role().equals(premise.role())
                        || !SwitchoverView.hasReplicas(decider.report(nowMs))
                        || !decider.isReplicated(decider.offset())) {
                    return;
                }
            }
            SimulatedShard shard = at(change.shard().address());
            int term = shard.term();
            if (shard.role().equals(change.shard().pairing())) {
                Runnable request =
                        () -> {
                            boolean _ = shard.term() == term && change("a follower", change);
                        };
                if (delayed != null) {
                    delayed.add(request);
                } else {
                    after(
                            random.nextInt(strikes(2) ? SimulatedSwitchover.LATE_MS_MAX : 10),
                            request);
                }
            }
        }
    }

    // ---- Invariants ----

    private void check() {
        List<SimulatedShard> writable =
                all.stream().filter(shard -> !shard.role().refusesWrites()).toList();
        for (SimulatedShard shard : writable) {
            require(
                    writable.stream().filter(other -> other.slots.intersects(shard.slots)).count()
                            == 1,
                    BOTH_WRITABLE);
        }
        for (SimulatedShard shard : writable) {
            require(
                    acknowledged.stream()
                            .allMatch(write ->
                                    shard.has(write)
                                            || !shard.slots.contains(SimulatedShard.slotOf(write))),
                    LOST_WRITE);
        }
    }

    /// {@return whether one cluster is active in all shards, and the other is its standby}
    boolean isActive(Side side) {
        return at(side).stream().allMatch(shard -> shard.role().role() == Pairing.Role.ACTIVE)
                && at(side.opposite()).stream()
                        .allMatch(shard -> shard.role().role() == Pairing.Role.STANDBY);
    }

    void note(String line) {
        trace.add(nowMs + " " + line);
        if (trace.size() > TRACE_LINES) {
            trace.remove();
        }
    }

    String trace() {
        return String.join("\n", trace);
    }

    void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise + "\n" + trace());
        }
    }
}
