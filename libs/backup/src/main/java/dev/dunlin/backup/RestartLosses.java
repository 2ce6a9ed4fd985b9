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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes that nodes of a cluster have lost in restarts (ADR 103).
///
/// Thread: the caller's.
public record RestartLosses(Servers servers) {
    /// What a new backup lacks.
    ///
    /// @param doubt why that is not known, or null
    public record Summary(List<Instant> times, List<String> warnings, @Nullable String doubt) {}

    public Summary forBackup() {
        List<Instant> times = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        try {
            for (var node : read().entrySet()) {
                for (RestartLoss loss : node.getValue()) {
                    times.add(Instant.ofEpochMilli(loss.restartMs()));
                    if (!loss.expected() || !loss.copies().isEmpty()) {
                        warnings.add(
                                node.getKey()
                                        + " "
                                        + loss.text()
                                        + ". This backup lacks the lost writes, so the last one before that restart is kept; see clusterctl check");
                    }
                }
            }
            return new Summary(times, warnings, null);
        } catch (IOException e) {
            return new Summary(
                    times,
                    warnings,
                    "it is not known whether a node has lost data (" + e.getMessage() + ")");
        }
    }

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
    public void restored(
            ClusterTag source, ChosenSlots slots, Instant copyTime, Progress progress) {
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
                                            copyMs));
                }
            }
        } catch (IOException e) {
            progress.note(
                    "warning: if clusterctl check reports DATA_LOST, it does not know of this load: "
                            + e.getMessage());
        }
    }
}
