// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the [InSyncView] from the records and the state of the other rules, whenever one of them has changed.
final class InSyncViews {
    /// Everything that the view depends on.
    private record Inputs(
            @Nullable ShardRecord known,
            @Nullable ShardRecord held,
            @Nullable ShardRecord pending,
            @Nullable Member joining,
            long commands,
            long lagMs) {}

    private final Core core;
    private final Terms terms;
    private final InSyncSet set;
    private final SlotTransfers transfers;
    private @Nullable Inputs inputs;
    private InSyncView view = InSyncView.ASYNC;

    InSyncViews(Core core, Terms terms, InSyncSet set, SlotTransfers transfers) {
        this.core = core;
        this.terms = terms;
        this.set = set;
        this.transfers = transfers;
    }

    InSyncView view() {
        return view;
    }

    void refresh() {
        ShardRecord known = core.records.mine();
        ShardRecord shown = view.record();
        if (known == null && shown == null) {
            return;
        }
        ShardRecord held = terms.held();
        var now =
                new Inputs(
                        known,
                        held,
                        terms.pending(),
                        set.joining(),
                        transfers.commands(),
                        core.config.lagMs());
        if (now.equals(inputs)) {
            return;
        }
        inputs = now;
        if (known != null && isOfNewShard(known, shown)) {
            // The record was stored lazily while it was that of another shard. A replica
            // acknowledges only under a term on its disk.
            core.outbox.saves.syncOwnRecord();
        }
        boolean lossless = (known != null && known.lossless()) || (held != null && held.lossless());
        view =
                new InSyncView(
                        view.serial() + InSyncView.SERIAL_STEP,
                        known,
                        lossless,
                        held == null ? null : leadership(held));
        core.outbox.changed();
    }

    private static boolean isOfNewShard(ShardRecord known, @Nullable ShardRecord shown) {
        return shown == null || !shown.shard().equals(known.shard());
    }

    /// A proposed record may be written at any moment, so the view is safe under both records.
    private InSyncView.Leadership leadership(ShardRecord held) {
        ShardRecord pending = Objects.requireNonNullElse(terms.pending(), held);
        List<Member> awaited =
                Stream.of(
                                held.members().stream(),
                                pending.members().stream(),
                                Stream.ofNullable(set.joining()))
                        .flatMap(members -> members)
                        .filter(member -> !member.node().equals(core.myself().id()))
                        .distinct()
                        .toList();
        SlotSet slots = held.lossless() ? held.slots().intersect(pending.slots()) : pending.slots();
        return new InSyncView.Leadership(
                terms.firstTerm(),
                terms.incarnation(),
                awaited,
                held.members().size() >= pending.copiesMin(),
                slots.minus(transfers.stopped()),
                held.keptSlots().union(pending.keptSlots()).union(transfers.arrived()),
                held,
                core.config.lagMs());
    }
}
