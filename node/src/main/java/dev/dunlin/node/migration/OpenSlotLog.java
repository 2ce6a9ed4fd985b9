// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.store.keyspace.OpenSlots;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Keeps the [OpenSlots] of a primary equal to the marks that the cluster bus has, and logs each change. It uses `REPLCONF capa`, which
/// Redis and Valkey accept and ignore. Receipts do not migrate key by key, so a slot that is closed lacks some.
///
/// Thread: owned by the node's loop.
final class OpenSlotLog {
    private final OpenSlots open;
    private final WriteLog log;
    private final ClusterSide cluster;
    private final MigratedReceipts receipts;

    /// The slots that were open at the former primary, until the next update.
    private SlotSet inherited = SlotSet.EMPTY;

    OpenSlotLog(OpenSlots open, WriteLog log, ClusterSide cluster, MigratedReceipts receipts) {
        this.receipts = receipts;
        this.open = open;
        this.log = log;
        this.cluster = cluster;
    }

    /// Logs what has changed, unless the log must not grow now.
    void update() {
        ClusterView view = cluster.viewOfPrimary();
        if (view == null) {
            return;
        }
        if (!inherited.isEmpty()) {
            receipts.cameWithout(inherited);
            inherited = SlotSet.EMPTY;
        }
        if (view.importing().isEmpty() && view.migrating().isEmpty() && open.marks().isEmpty()) {
            return;
        }
        Map<Integer, OpenSlots.Mark> wanted = new HashMap<>();
        view.importing()
                .forEach((slot, source) -> wanted.put(slot, new OpenSlots.Mark(false, source)));
        view.migrating()
                .forEach((slot, target) -> wanted.put(slot, new OpenSlots.Mark(true, target)));
        if (wanted.equals(open.marks())) {
            return;
        }
        Set<Integer> changed = new TreeSet<>(wanted.keySet());
        changed.addAll(open.marks().keySet());
        changed.removeIf(slot -> Objects.equals(wanted.get(slot), open.marks().get(slot)));
        changed.stream()
                .filter(open.marks()::containsKey)
                .forEach(closed -> receipts.cameWithout(SlotSet.of(closed)));
        changed.forEach(slot -> open.set(slot, wanted.get(slot)));
        if (log.isActive()) {
            log.append(
                    0,
                    new byte[][] {
                        KeyPayload.word("REPLCONF"),
                        KeyPayload.word("capa"),
                        KeyPayload.word(OpenSlots.NAME + ":" + open.text(changed))
                    });
        }
    }

    /// Opens the slots that the former primary had open. The bus refuses a mark that no longer fits the slot's owner. The others are
    /// logged again, because the other replicas forget the marks of a former primary.
    void inherit() {
        open.marks()
                .forEach((slot, mark) ->
                        cluster.execute(
                                mark.migrating()
                                        ? new ClusterCommand.SetSlotMigrating(
                                                slot, mark.peer().value())
                                        : new ClusterCommand.SetSlotImporting(
                                                slot, mark.peer().value())));
        open.marks().keySet().forEach(slot -> inherited = inherited.union(SlotSet.of(slot)));
        open.clear();
    }
}
