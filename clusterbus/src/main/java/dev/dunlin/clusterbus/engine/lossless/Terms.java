// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Wins and holds the term of our shard (ADR 37). Only the holder of a term writes records and commits writes.
///
/// To win, a node gets the promises of a majority of the keepers, finds itself in the newest record of their answers, and writes that
/// record under the new term. It holds the term until it sees a record that another node has proposed. If a keeper refuses a write
/// only because of a promise, the holder wins a higher term and goes on.
///
/// Legal transitions: `none -> claiming -> holding -> none`, and `claiming -> none`.
public final class Terms {
    private static final int BACKOFF_MS_MAX = 50;

    /// The former keepers may have promised any term that is near ours.
    private static final long STEP_WITHOUT_KEEPERS = 1000;

    /// Why a term is claimed.
    public enum Purpose {
        /// A replica has won the votes of the primaries.
        ELECTION,
        /// A primary has restarted, or has lost its term.
        RESUMPTION,
        /// An asynchronous primary begins to switch lossless mode on.
        SWITCH,
        /// An operator accepts that this node may lack writes.
        LOSS,
        /// The holder of the term goes on with its members, and with new keepers in place of lost ones.
        KEEPERS;

        boolean isOrdered() {
            return this == LOSS || this == KEEPERS;
        }
    }

    /// One wish to win a term, over all its attempts.
    ///
    /// @param replaced a former primary that certainly has no lease, so that it can be dropped at once; or null
    /// @param newKeepers empty, unless there are no keepers yet or they are given up
    /// @param onWon called when the first record is written. A replica must promote itself in it, or the term is given up
    public record Claim(
            Purpose purpose,
            @Nullable NodeId replaced,
            List<NodeId> newKeepers,
            Consumer<ShardRecord> onWon) {}

    private final Core core;
    private final RecordWriter writer;
    private final WriteLease lease;
    private final RecordSlots slots;
    private @Nullable Claim claim;

    /// The last written record of this leadership, or null without one.
    private @Nullable ShardRecord held;

    /// The record that we have proposed and that may or may not be written.
    private @Nullable ShardRecord pending;

    private long firstTerm;
    private long incarnation;
    private boolean switchingOn;
    private long retryMs;

    Terms(Core core, RecordWriter writer, WriteLease lease, RecordSlots slots) {
        this.core = core;
        this.writer = writer;
        this.lease = lease;
        this.slots = slots;
    }

    public @Nullable ShardRecord held() {
        return held;
    }

    /// {@return the change that the holder has proposed and that is not known to be written, or null}
    @Nullable ShardRecord pending() {
        return held == null ? null : pending;
    }

    /// {@return the held record if a change may be proposed now, or else null}
    @Nullable ShardRecord changeable() {
        return pending == null ? held : null;
    }

    long firstTerm() {
        return firstTerm;
    }

    long incarnation() {
        return incarnation;
    }

    public boolean isClaiming() {
        return claim != null;
    }

    /// {@return the keepers that are to replace lost ones while the members stay; empty unless that is under way}
    List<NodeId> replacingKeepers() {
        return claim != null && claim.purpose() == Purpose.KEEPERS ? claim.newKeepers() : List.of();
    }

    /// Begins to win a term. Does nothing while we hold or claim one, except for an operator's order, which restarts it.
    public void claim(Claim wanted) {
        if ((held == null && claim == null) || wanted.purpose().isOrdered()) {
            giveUp();
            claim = wanted;
            claimIfDue();
        }
    }

    /// Ends the claim if it has this purpose.
    public void withdraw(Purpose purpose) {
        if (claim != null && claim.purpose() == purpose) {
            giveUp();
        }
    }

    /// Writes the next version of the held record, with the content of `changed`. Only when [#changeable] is not null.
    void propose(ShardRecord changed) {
        Invariant.check(
                held != null && pending == null, "one change is under way at a time", changed);
        switchingOn = false;
        write(changed.next(changed.term(), core.myself().id()));
    }

    /// Does what is due. Called at the end of every step of the engine.
    public void step() {
        if (held != null && isDeposed(held)) {
            core.info("term lost term=" + held.term());
            giveUp();
        }
        switch (writer.poll()) {
            case OPEN -> {}
            case PROMISED -> promised(writer.term());
            case WRITTEN -> written(Objects.requireNonNull(pending));
            case REFUSED -> retryMs = core.nowMs + core.random.nextInt(BACKOFF_MS_MAX);
        }
        claimIfDue();
    }

    private boolean isDeposed(ShardRecord record) {
        ShardRecord newest = core.records.of(record.shard()).record();
        boolean ours = record.equals(newest) || Objects.equals(newest, pending);
        return !ours
                || !core.myself().isPrimary()
                || !record.shard().equals(core.myself().shardId())
                || core.inSync.incarnation() != incarnation;
    }

    /// A primary without a lease may have been replaced, and would only disturb its successor.
    private void claimIfDue() {
        if (!writer.isIdle() || core.nowMs < retryMs || (claim == null && pending() == null)) {
            return;
        }
        boolean accepted = claim != null && claim.purpose() == Purpose.LOSS;
        if (core.myself().isPrimary() && !lease.held() && !accepted) {
            return;
        }
        List<NodeId> newKeepers = claim == null ? List.of() : claim.newKeepers();
        boolean withoutKeepers =
                claim != null && claim.purpose().isOrdered() && !newKeepers.isEmpty();
        writer.claim(withoutKeepers ? STEP_WITHOUT_KEEPERS : 1, newKeepers);
    }

    private void promised(long term) {
        ShardRecord first = claim == null ? pending : firstRecord(claim);
        if (first == null) {
            core.warn("term not won: this node is not in the in-sync set term=" + term);
            giveUp();
        } else {
            if (claim != null) {
                incarnation = core.inSync.incarnation();
            }
            write(first.next(term, core.myself().id()));
        }
    }

    /// {@return the content of the first record of our term, or null when we may not lead}
    private @Nullable ShardRecord firstRecord(Claim won) {
        ShardRecord newest = core.records.of(core.myself().shardId()).record();
        Member me = core.asMember();
        if (newest == null || (!newest.lossless() && won.purpose() == Purpose.SWITCH)) {
            return won.newKeepers().isEmpty()
                    ? null
                    : new ShardRecord(
                            core.myself().shardId(),
                            0,
                            newest == null ? 0 : newest.version(),
                            false,
                            me.node(),
                            List.of(me),
                            1,
                            won.newKeepers(),
                            List.of(),
                            SlotSet.EMPTY,
                            List.of(),
                            newest == null ? 0 : newest.lossesAccepted());
        }
        if (won.purpose() == Purpose.LOSS) {
            return afterLoss(newest, me, won.newKeepers());
        }
        if (won.purpose() == Purpose.KEEPERS) {
            return newest.primary().equals(me.node()) && newest.members().contains(me)
                    ? newest.withKeepers(won.newKeepers(), List.of())
                    : null;
        }
        if (newest.lossless()
                && (!newest.members().contains(me) || won.purpose() == Purpose.SWITCH)) {
            return null;
        }
        return won.replaced() == null ? newest : newest.withoutMember(won.replaced());
    }

    /// No loss is counted if the shard's own keepers confirm that this node is a member, because it then has every committed write.
    private static ShardRecord afterLoss(ShardRecord newest, Member me, List<NodeId> newKeepers) {
        if (!newKeepers.isEmpty()) {
            return newest.restartedFrom(me).withKeepers(newKeepers, List.of());
        }
        return newest.lossless() && newest.members().contains(me)
                ? newest.withMembers(List.of(me))
                : newest.restartedFrom(me);
    }

    private void write(ShardRecord record) {
        pending = record;
        writer.write(record);
    }

    private void written(ShardRecord record) {
        ShardRecord before = held;
        Claim won = claim;
        held = record;
        pending = null;
        claim = null;
        if (won != null) {
            firstTerm = record.term();
            switchingOn = won.purpose() == Purpose.SWITCH;
            core.info("term won term=" + record.term() + " members=" + record.members());
            won.onWon().accept(record);
        }
        // The first record of a switch stays unwritten for the other nodes, so that they ask the
        // keepers before they lead.
        core.records.store(record, !switchingOn);
        if (!core.myself().isPrimary() || !(record.lossless() || switchingOn)) {
            giveUp();
        } else if (record.lossless()) {
            slots.apply(before, record);
        }
    }

    /// Ends the term or the claim. This is safe at any moment, like a restart.
    void giveUp() {
        claim = null;
        held = null;
        pending = null;
        writer.cancel();
    }
}
