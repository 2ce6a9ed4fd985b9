// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedPosition;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A primary and its replica, as far as a switchover is concerned. A write is a number, and belongs to one slot.
final class SimulatedShard {
    /// The data set after one record of the log. Nothing changes its `writes`.
    ///
    /// @param accepted the write that a client has made with this record, or -1
    private record Entry(
            Pairing role, BitSet writes, StandbyPosition position, int accepted, String claim) {}

    final HostPort address;
    final SlotSet slots;
    final boolean lossless;

    private final List<Entry> log = new ArrayList<>();
    private int replicaOffset;
    private boolean replicaOnline = true;

    /// What a former primary has beyond `replicaOffset`, until it is online as a replica.
    private List<Entry> diverged = List.of();

    /// Counts the failovers. A connection lasts for one term.
    private int term;

    SimulatedShard(int port, SlotSet slots, boolean lossless, Pairing role) {
        this.address = new HostPort("127.0.0.1", port);
        this.slots = slots;
        this.lossless = lossless;
        log.add(new Entry(role, new BitSet(), StandbyPosition.NONE, -1, ""));
    }

    static int slotOf(int write) {
        return write % 6 * 3000;
    }

    Pairing role() {
        return log.getLast().role();
    }

    boolean has(int write) {
        return log.getLast().writes().get(write);
    }

    boolean replicaOnline() {
        return replicaOnline;
    }

    void replicaOnline(boolean online) {
        replicaOnline = online;
        diverged = online ? List.of() : diverged;
    }

    int term() {
        return term;
    }

    int offset() {
        return log.size() - 1;
    }

    boolean isReplicated(long offset) {
        return replicaOffset >= offset;
    }

    private String feed() {
        return "f" + address.port();
    }

    NodeReport report(long nowMs) {
        return report(nowMs, role(), offset(), replicaOnline);
    }

    /// {@return a report that may be wrong, for a planted bug}
    NodeReport report(long nowMs, Pairing role, long offset, boolean online) {
        FeedState state =
                FeedState.of(feed(), "h" + term).owning(slots, SlotSet.EMPTY).paired(role);
        var shape = new FeedReport.Shape(false, 1, true, lossless, 1, online ? 1 : 0, false);
        return new NodeReport(
                address,
                new FeedReport(
                        state.noting(state.notes().claimedBy(log.getLast().claim())),
                        log.getLast().position(),
                        true,
                        slots,
                        true,
                        offset,
                        0,
                        0,
                        nowMs,
                        shape,
                        new FeedReport.Member("", false, false, true, ClusterRole.NONE)),
                0);
    }

    void accept(int write) {
        var writes = (BitSet) log.getLast().writes().clone();
        writes.set(write);
        log.add(new Entry(role(), writes, log.getLast().position(), write, ""));
    }

    void claim(String run) {
        Entry last = log.getLast();
        if (last.claim().isEmpty()) {
            log.add(new Entry(last.role(), last.writes(), last.position(), -1, run));
        }
    }

    /// STANDBY PAIR, DEMOTE or ROLE. {@return whether the node agrees}
    boolean change(PairRules.RoleChange change) {
        Pairing expected = change.shard().pairing();
        Pairing next = change.next();
        Pairing.Verb verb = expected.verbFor(next);
        if (!role().equals(next)
                && role().allows(verb, next)
                && (verb != Pairing.Verb.ROLE || role().equals(expected))) {
            boolean enrolls =
                    next.role() == Pairing.Role.STANDBY && role().role() != Pairing.Role.STANDBY;
            log.add(
                    new Entry(
                            next,
                            log.getLast().writes(),
                            enrolls ? change.position() : log.getLast().position(),
                            -1,
                            ""));
        }
        return role().equals(next);
    }

    /// A follower brings the common slots up to date. `FeedSimulationTest` checks how it does that.
    void follow(SimulatedShard source, long nowMs) {
        SlotSet common = slots.intersect(source.slots);
        if (common.isEmpty()) {
            return;
        }
        var writes = new BitSet();
        log.getLast().writes().stream()
                .filter(write -> !common.contains(slotOf(write)))
                .forEach(writes::set);
        source.log.getLast().writes().stream()
                .filter(write -> common.contains(slotOf(write)))
                .forEach(writes::set);
        var read =
                new FeedPosition(
                        "h" + source.term,
                        source.offset(),
                        source.offset(),
                        0,
                        nowMs,
                        source.slots);
        var cursor =
                new Cursor(
                        common,
                        new TreeMap<>(Map.of(source.feed(), read)),
                        new TreeMap<>(Map.of(source.feed(), common)),
                        List.of());
        var part = new StandbyPosition.Part(common, nowMs, SlotSet.EMPTY, cursor.encode());
        log.add(
                new Entry(
                        role(),
                        writes,
                        log.getLast()
                                .position()
                                .replacing(common, new StandbyPosition("", List.of(part))),
                        -1,
                        log.getLast().claim()));
    }

    /// In lossless mode, a replica that is offline has left the in-sync set, and the primary commits alone.
    void replicate() {
        if (replicaOnline || lossless) {
            replicaOffset = offset();
        }
    }

    /// Elects the replica. {@return the writes of this shard's own clients that it lacks}
    ///
    /// Async mode may lose those without any switchover, and lossless mode has not acknowledged them.
    BitSet failOver() {
        var lost = new BitSet();
        List<Entry> tail = log.subList(replicaOffset + 1, log.size());
        tail.stream().mapToInt(Entry::accepted).filter(write -> write >= 0).forEach(lost::set);
        List<Entry> elected = diverged;
        diverged = replicaOnline || lossless ? List.of() : List.copyOf(tail);
        tail.clear();
        log.addAll(elected);
        term++;
        return lost;
    }
}
