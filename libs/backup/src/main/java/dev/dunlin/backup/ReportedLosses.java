// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.FollowerNote;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The writes that nodes of a cluster have lost in restarts (ADR 72).
///
/// Thread: the caller's.
public record ReportedLosses(Servers servers) {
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
        try {
            Map<HostPort, Map<String, String>> infos = new TreeMap<>();
            for (HostPort node : servers.members()) {
                infos.put(node, servers.ask(node, Link::info).fields());
            }
            for (var node : infos.entrySet()) {
                List<RestartLoss> losses = RestartLoss.of(node.getValue());
                if (losses.isEmpty()) {
                    continue;
                }
                ClusterTag own = servers.ask(node.getKey(), ClusterTag::read);
                long copyMs =
                        source.mismatch(own).isEmpty()
                                ? copyTime.toEpochMilli()
                                : ofStandby(source, copyTime.toEpochMilli(), infos.values());
                if (losses.stream().noneMatch(loss -> loss.mayBeIn(copyMs))) {
                    continue;
                }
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
                if (losses.stream()
                        .anyMatch(loss ->
                                loss.mayBeIn(copyMs)
                                        && !loss.afterLoad(slots.set(), copyMs, keptKeys)
                                                .slots()
                                                .isEmpty())) {
                    progress.note(
                            Advice.of(
                                    "warning: DATA_LOST stays, because "
                                            + node.getKey()
                                            + " may still lack writes that a copy has; see ",
                                    clusterctl("check")));
                }
            }
        } catch (IOException e) {
            progress.note(
                    "warning: if "
                            + commandName("check")
                            + " reports DATA_LOST, it does not know of this load: "
                            + e.getMessage());
        }
    }

    /// {@return up to when a backup of another cluster has this one's writes; 0 unless that is its standby} A standby that has stopped at
    /// a loss has the writes up to its last report, however much later the backup is.
    private static long ofStandby(
            ClusterTag source, long backupMs, Collection<Map<String, String>> infos) {
        return infos.stream()
                .filter(info -> FeedStatus.of(info).partnerId().equals(source.id()))
                .flatMap(info -> FollowerNote.standbyOf(info).stream())
                .mapToLong(note -> Math.min(note.untilMs(), backupMs))
                .max()
                .orElse(0);
    }
}
