// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.machine;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.state.Saves;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides what the data loop may see of a view while nodes.conf is being saved (ADR 126).
///
/// What takes rights away is shown at once: lost slots, and a lost term. What a crash must not take back waits for its save.
final class ViewGate {
    private final Saves saves;
    private @Nullable ClusterView shown;

    /// The state of lossless mode in the running save, and the newest one that may be shown.
    private InSyncView saving = InSyncView.ASYNC;

    private InSyncView safe = InSyncView.ASYNC;

    ViewGate(Saves saves) {
        this.saves = saves;
    }

    boolean hasShownAny() {
        return shown != null;
    }

    void saveBegins(InSyncView inSync) {
        saving = inSync;
    }

    void saveEnded() {
        safe = saving.serial() > safe.serial() ? saving : safe;
    }

    /// {@return what may be published of `next`, or null for nothing}
    @Nullable ClusterView pass(ClusterView next) {
        ClusterView before = shown;
        boolean binding = saves.awaitsBinding();
        if (before == null
                ? binding || saves.awaitsSync()
                : binding && !onlyLosesSlots(before.me(), next.me())) {
            return null;
        }
        safe = binding || saves.awaitsOwnRecord() ? withoutLostTerm(next.inSync()) : next.inSync();
        shown = before != null && (binding || saves.awaitsSync()) ? part(before, next) : next;
        return shown;
    }

    private static boolean onlyLosesSlots(NodeView before, NodeView next) {
        return !before.slots().equals(next.slots()) && before.slots().containsAll(next.slots());
    }

    private InSyncView withoutLostTerm(InSyncView next) {
        InSyncView.Leadership had = safe.leadership();
        InSyncView.Leadership has = next.leadership();
        return had != null && has != null && had.term() == has.term()
                ? safe
                : safe.withoutLeadership();
    }

    private ClusterView part(ClusterView before, ClusterView next) {
        ClusterView own = saves.awaitsBinding() ? before : next;
        // A replica shows the epoch of its primary, which must not go back after a power cut.
        long epoch = (next.isPrimary() ? own : before).me().configEpoch();
        SortedMap<NodeId, NodeView> nodes = next.nodes();
        if (epoch != next.me().configEpoch()) {
            nodes = new TreeMap<>(nodes);
            nodes.put(next.myself(), next.me().withConfigEpoch(epoch));
            nodes = Collections.unmodifiableSortedMap(nodes);
        }
        return new ClusterView(
                next.asOfMs(),
                next.myself(),
                nodes,
                next.owners(),
                next.migrating(),
                next.importing(),
                next.health(),
                own.currentEpoch(),
                next.lease(),
                next.writesPausedUntilMs(),
                next.messages(),
                safe,
                own.identity(),
                own.role(),
                next.history());
    }
}
