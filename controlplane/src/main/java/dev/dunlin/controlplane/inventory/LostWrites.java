// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.inventory;

import dev.dunlin.base.cluster.BackupName;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Writes that a node has lost in a restart, and the copies that may have them (ADR 103). Pure.
///
/// @param copies the newest first
public record LostWrites(ClusterNode node, RestartLoss loss, List<Copy> copies) {
    /// {@return the losses of all nodes, the latest first}
    ///
    /// @param setAside the copies that nodes have set aside
    static List<LostWrites> of(ClusterSnapshot snapshot, List<Copy> setAside) {
        return snapshot.topology().nodes().stream()
                .flatMap(node ->
                        RestartLoss.of(snapshot.infoOf(node)).stream()
                                .map(loss -> new LostWrites(node, loss, copies(loss, setAside))))
                .sorted(
                        Comparator.comparingLong((LostWrites lost) -> lost.loss.restartMs())
                                .reversed())
                .toList();
    }

    private static List<Copy> copies(RestartLoss loss, List<Copy> setAside) {
        return Stream.concat(
                        loss.copies().stream().map(known -> stored(loss, known)), setAside.stream())
                .filter(copy -> copy.slots().intersects(loss.slots()))
                .filter(copy -> copy.keys() != 0 && loss.mayBeIn(copy.timeMs()))
                .sorted(Comparator.comparingLong(Copy::timeMs).reversed())
                .toList();
    }

    /// Later backups lack the writes, and an archive's log goes on without them. So a copy is one backup, or the log up to the restart.
    private static Copy stored(RestartLoss loss, KnownCopy known) {
        boolean archive = known.kind() == KnownCopy.Kind.ARCHIVE;
        return new Copy(
                loss.slots(),
                archive ? Copy.Kind.ARCHIVE : Copy.Kind.BACKUP,
                Copy.State.READABLE,
                archive
                        ? known.place()
                        : known.place().replaceFirst("/?$", "/")
                                + BackupName.of(Instant.ofEpochMilli(known.timeMs())),
                "",
                archive ? loss.restartMs() : known.timeMs(),
                archive ? -1 : known.keysIn(loss.slots()));
    }

    /// {@return the copy that loses least}
    public Optional<Copy> source() {
        return copies.stream().findFirst();
    }
}
