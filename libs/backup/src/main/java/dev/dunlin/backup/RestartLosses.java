// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import dev.dunlin.backup.load.ChosenSlots;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.RestartLoss;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The writes that nodes of a cluster have lost in restarts (ADR 72).
///
/// Thread: the caller's.
public record RestartLosses(Servers servers) {
    /// {@return the losses of the nodes that have any}
    ///
    /// @throws IOException if a node that has not failed does not answer
    private Map<HostPort, List<RestartLoss>> read() throws IOException {
        Map<HostPort, List<RestartLoss>> all = new TreeMap<>();
        for (HostPort node : servers.members()) {
            List<RestartLoss> losses = RestartLoss.of(servers.ask(node, Link::info).fields());
            if (!losses.isEmpty()) {
                all.put(node, losses);
            }
        }
        return all;
    }

    /// Ends the losses whose writes a load has brought back. A failure is only a warning, because the keys are loaded.
    ///
    /// @param copyTime up to when the source has the writes
    /// @param keptKeys how many keys of the source were not written, because the target had them
    public void restored(
            ClusterTag source,
            ChosenSlots slots,
            Instant copyTime,
            long keptKeys,
            Progress progress) {
        long copyMs = copyTime.toEpochMilli();
        try {
            for (var node : read().entrySet()) {
                if (node.getValue().stream().anyMatch(loss -> loss.mayBeIn(copyMs))
                        && source.mismatch(servers.ask(node.getKey(), ClusterTag::read))
                                .isEmpty()) {
                    servers.ask(
                            node.getKey(),
                            link ->
                                    link.call(
                                            "CLUSTER",
                                            "DURABILITY",
                                            "RESTORED",
                                            slots.set().toString(),
                                            copyMs,
                                            keptKeys));
                    if (node.getValue().stream()
                            .anyMatch(loss ->
                                    loss.mayBeIn(copyMs)
                                            && !loss.afterLoad(slots.set(), copyMs, keptKeys)
                                                    .slots()
                                                    .isEmpty())) {
                        progress.note(
                                "warning: DATA_LOST stays, because "
                                        + node.getKey()
                                        + " may still lack writes that a copy has; see clusterctl check");
                    }
                }
            }
        } catch (IOException e) {
            progress.note(
                    "warning: if clusterctl check reports DATA_LOST, it does not know of this load: "
                            + e.getMessage());
        }
    }
}
