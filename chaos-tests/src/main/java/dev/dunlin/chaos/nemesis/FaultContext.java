// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.NotInjectedException.require;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HashSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/// The choices and reservations of one scheduled fault. Every choice comes from the fault's seed. Thread: the fault's own.
public final class FaultContext {
    /// How long a fault waits for a reservation, or for a state in which it is safe.
    static final long WAIT_MS = 4000;

    private static final double PRIMARY_PROBABILITY = 0.7;

    final Admin admin;
    final Nemesis nemesis;
    final Cluster cluster;
    final SplittableRandom random;

    /// The shard of the victim: one of those that the cluster was formed with. Only [#useAnyFreeShard] lets it change.
    int shard;

    private final Reservations reservations;
    private final ScheduledFault scheduled;
    private final List<String> busyTags;
    private final Deadline end;
    private final List<String> reserved = new ArrayList<>();
    private long holdMs;
    private boolean anyFreeShard;

    FaultContext(
            Admin admin,
            Nemesis nemesis,
            Reservations reservations,
            ScheduledFault scheduled,
            List<String> busyTags,
            Deadline end) {
        this.admin = admin;
        this.nemesis = nemesis;
        this.cluster = admin.cluster;
        this.random = new SplittableRandom(scheduled.seed());
        this.shard = random.nextInt(cluster.settings().primaries());
        this.reservations = reservations;
        this.scheduled = scheduled;
        this.busyTags = busyTags;
        this.end = end;
        this.holdMs = scheduled.durationMs();
    }

    long nodeTimeoutMs() {
        return cluster.settings().nodeTimeoutMs();
    }

    <T> T pick(List<T> choices) {
        return choices.get((int) (random.nextDouble() * choices.size()));
    }

    int busySlot() {
        return busyTags.isEmpty() ? random.nextInt(HashSlot.COUNT) : HashSlot.of(pick(busyTags));
    }

    /// {@return the hash tag of a slot with traffic that this node serves}
    String busyTagOf(ChaosNode node) {
        return busyTags.stream()
                .filter(tag -> admin.invoke(node, "EXISTS", tag).isOk())
                .findFirst()
                .orElseThrow(() ->
                        new NotInjectedException(node.name() + " serves no slot with traffic"));
    }

    /// {@return the shard's primary; its first member while it has none}
    ChaosNode primary() {
        return cluster.primaryOf(shard).orElseGet(() -> cluster.members(shard).getFirst());
    }

    ChaosNode replica() {
        List<ChaosNode> replicas = others(primary(), cluster.members(shard));
        require(!replicas.isEmpty(), "shard " + shard + " has no replica");
        return pick(replicas);
    }

    ChaosNode victim() {
        boolean wantsPrimary = random.nextDouble() < PRIMARY_PROBABILITY;
        ChaosNode primary = primary();
        List<ChaosNode> replicas = others(primary, cluster.members(shard));
        return wantsPrimary || replicas.isEmpty() ? primary : pick(replicas);
    }

    static List<ChaosNode> others(ChaosNode node, List<ChaosNode> nodes) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    /// {@return a fault that keeps the data of its victim, which it reserves}
    Fault onNode(Function<ChaosNode, Fault> fault) {
        ChaosNode node = victim();
        reserve(Reservations.node(shard, node.name()));
        requireRunning(node);
        return fault.apply(node);
    }

    /// {@return a fault that may end its victim's process; without `appendfsync always` that destroys data}
    Fault crashing(Function<ChaosNode, Fault> fault) {
        return isDurable() ? onNode(fault) : destructive(this::victim, fault);
    }

    /// {@return a fault that destroys the data of its victim}
    ///
    /// It reserves the shard, needs a second copy of the data, and is healed only when the replicas are in sync again.
    Fault destructive(Supplier<ChaosNode> victim, Function<ChaosNode, Fault> fault) {
        reserveShard();
        ChaosNode node = victim.get();
        Fault prepared = fault.apply(node);
        require(
                Deadline.in(WAIT_MS).retry(() -> admin.hasSecondCopy(node)),
                "no other node is in sync with " + node.name());
        return prepared.afterHeal(() -> admin.awaitInSync(shard));
    }

    /// {@return the members of the shard, which all run and get no other process or disk fault}
    List<ChaosNode> reserveShard() {
        Deadline early = Deadline.in(Math.min(WAIT_MS, end.remainingMs()));
        if (!anyFreeShard || !early.retry(this::reserveFreeShard)) {
            reserve(Reservations.shard(shard));
        }
        List<ChaosNode> members = cluster.members(shard);
        members.forEach(this::requireRunning);
        return members;
    }

    /// Lets [#reserveShard] take another shard if this one is reserved, and wait twice as long. It is for faults that every round should have.
    void useAnyFreeShard() {
        anyFreeShard = true;
    }

    private boolean reserveFreeShard() {
        int shards = cluster.settings().primaries();
        for (int step = 0; step < shards; step++) {
            int candidate = (shard + step) % shards;
            String scope = Reservations.shard(candidate);
            if (reservations.reserve(scope, scheduled.toString()).isEmpty()) {
                reserved.add(scope);
                shard = candidate;
                return true;
            }
        }
        return false;
    }

    /// {@return a fault that ends all processes}
    Fault onAllNodes(Function<List<ChaosNode>, Fault> fault) {
        require(isDurable(), "it needs appendonly yes and appendfsync always");
        reserve(Reservations.ALL_NODES);
        cluster.nodes().forEach(this::requireRunning);
        return fault.apply(cluster.nodes());
    }

    /// Keeps the control plane away while this fault changes slots, roles or members.
    void reserveOperation() {
        reserve(Reservations.operation(scheduled.toString()));
    }

    void reserve(String scope) {
        var holder = new AtomicReference<>("");
        Deadline.in(WAIT_MS)
                .retry(() -> {
                    holder.set(reservations.reserve(scope, scheduled.toString()).orElse(""));
                    return "".equals(holder.get());
                });
        require("".equals(holder.get()), "it must not overlap with " + holder.get());
        reserved.add(scope);
    }

    void release() {
        reserved.forEach(reservations::release);
    }

    /// Replaces the scheduled duration.
    void holdFor(long millis) {
        holdMs = millis;
    }

    /// Lets a node that was killed start at once, or within two node timeouts.
    void holdForRestart() {
        holdFor(random.nextBoolean() ? 0 : random.nextLong(2 * nodeTimeoutMs()));
    }

    /// Waits for the fault's duration, or until the schedule ends.
    void hold() {
        Deadline.sleep(Math.min(holdMs, end.remainingMs()));
    }

    /// {@return whether nodes keep every acknowledged write through a crash}
    boolean isDurable() {
        return cluster.settings().syncsAlways();
    }

    /// A node that crashed stays down. A heal that started it would hide the crash.
    private void requireRunning(ChaosNode node) {
        require(node.isRunning(), node.name() + " is not running");
    }
}
