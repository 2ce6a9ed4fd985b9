// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.inventory;

import dev.dunlin.base.cluster.BackupName;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Writes that a node has lost in a restart, and the copies that may have them (ADR 72). Pure.
///
/// @param copies the newest first
/// @param absent the other nodes of its shard that do not answer. Their files may have the writes
public record LostWrites(
        ClusterNode node, RestartLoss loss, List<Copy> copies, List<ClusterNode> absent) {
    private static final long SAME_DATA_MS = 1000;

    /// {@return the losses of all nodes, the latest first}
    ///
    /// @param setAside the copies that nodes have set aside
    /// @param stored the backups and archives, as the nodes know them now
    static List<LostWrites> of(
            ClusterSnapshot snapshot, List<Copy> setAside, List<KnownCopy> stored) {
        return snapshot.topology().nodes().stream()
                .flatMap(node ->
                        RestartLoss.of(snapshot.infoOf(node)).stream()
                                .map(loss ->
                                        new LostWrites(
                                                node,
                                                loss,
                                                copies(loss, setAside, stored),
                                                absent(snapshot, node))))
                .sorted(
                        Comparator.comparingLong((LostWrites lost) -> lost.loss.restartMs())
                                .reversed())
                .toList();
    }

    private static List<ClusterNode> absent(ClusterSnapshot snapshot, ClusterNode node) {
        return ShardDurability.of(snapshot, node).nodes().stream()
                .filter(other -> snapshot.answerOf(other).isEmpty())
                .toList();
    }

    private static List<Copy> copies(
            RestartLoss loss, List<Copy> setAside, List<KnownCopy> stored) {
        return Stream.of(
                        loss.archives().map(archive -> ofArchive(loss, archive, stored)),
                        loss.backups().map(backup -> ofBackup(loss, backup)),
                        setAside.stream()
                                .filter(copy -> copy.slots().intersects(loss.slots()))
                                .filter(copy -> mayHaveMore(copy, loss)))
                .flatMap(copies -> copies)
                .sorted(Comparator.comparingLong(Copy::timeMs).reversed())
                .toList();
    }

    /// Two nodes that have stored the same data may give it slightly different times, so offsets or the size must tell them apart.
    private static boolean mayHaveMore(Copy setAside, RestartLoss loss) {
        boolean likeTheFiles =
                setAside.coverage() instanceof Coverage.Unknown
                        && setAside.keys() == loss.keysLoaded()
                        && setAside.timeMs() - loss.filesMs() < SAME_DATA_MS;
        return setAside.keys() != 0
                && loss.mayBeIn(setAside.timeMs())
                && !(setAside.coverage() instanceof Coverage.Whole)
                && !likeTheFiles;
    }

    /// Later backups in that location lack the writes, so the copy has the name of this one.
    private static Copy ofBackup(RestartLoss loss, KnownCopy backup) {
        String name = BackupName.of(Instant.ofEpochMilli(backup.timeMs()));
        return new Copy(
                loss.slots(),
                Copy.Kind.BACKUP,
                Copy.State.READABLE,
                backup.place().replaceFirst("/?$", "/") + name,
                "",
                backup.timeMs(),
                backup.keysIn(loss.slots()));
    }

    /// Its log counts up to the restart, because it goes on without the writes.
    private static Copy ofArchive(RestartLoss loss, KnownCopy archive, List<KnownCopy> stored) {
        long endMs =
                stored.stream()
                        .filter(now ->
                                now.kind() == archive.kind() && now.place().equals(archive.place()))
                        .mapToLong(KnownCopy::timeMs)
                        .reduce(archive.timeMs(), Math::max);
        return new Copy(
                loss.slots(),
                Copy.Kind.ARCHIVE,
                Copy.State.READABLE,
                archive.place(),
                "",
                Math.min(endMs, loss.restartMs()),
                -1);
    }

    /// {@return the copy that loses least} A damaged one must be repaired first, which its own finding explains.
    public Optional<Copy> source() {
        return copies.stream().filter(copy -> !copy.isDamaged()).findFirst();
    }
}
