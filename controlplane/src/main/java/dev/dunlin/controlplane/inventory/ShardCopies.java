// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.inventory;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The copies of one shard's slots, and the rules that compare them. Pure.
///
/// Nodes are compared with each other by their offsets, in [Survivors]. Only the clock compares them with other copies.
///
/// @param survivor the data of the nodes that answer, as that of the newest; null if none answers
/// @param complete whether that node has restarted as a member of the in-sync set, so that its files have every acknowledged write
/// @param damaged whether a node that answers could not load its files
/// @param doubtUntilMs see [CopyAge#doubtUntilMs], for the node with the best copy
public record ShardCopies(
        Survivors.Shard shard,
        @Nullable Copy survivor,
        boolean complete,
        boolean damaged,
        long doubtUntilMs,
        List<Copy> all) {
    /// An idle replica hears from its primary every 10 s, and clocks differ. So a running node is older than another copy only beyond this.
    private static final long MARGIN_MS = 15_000;

    /// A node that was down does not know how far an archive has got. It knows the archive's last base backup, which is at most this much
    /// older than another backup while the archive runs with usual settings.
    private static final long BASE_INTERVAL_MS = 24 * 60 * 60 * 1000;

    private static final Comparator<Copy> BY_TIME = Comparator.comparingLong(Copy::timeMs);

    public SlotSet slots() {
        return shard.primary().slots();
    }

    private Stream<Copy> of(Copy.Kind kind) {
        return all.stream().filter(copy -> copy.kind() == kind);
    }

    public Optional<Copy> lastSize() {
        return of(Copy.Kind.LAST_SIZE).findFirst();
    }

    /// {@return whether the nodes that answer have only old files, which may lack any number of writes}
    public boolean hasOnlyFiles() {
        return survivor != null && survivor.state() == Copy.State.RESTARTED && !complete;
    }

    /// {@return whether the nodes that answer have restarted without keys, although the shard had some} They can take the slots, but are no copy.
    ///
    /// A primary without keys may always have been empty, so that needs evidence.
    public boolean hasOnlyEmptyNodes() {
        if (!hasOnlyFiles() || of(Copy.Kind.NODE).anyMatch(node -> node.keys() > 0)) {
            return false;
        }
        return damaged
                || lastSize()
                        .map(size -> size.keys() != 0)
                        .orElse(
                                !shard.primary().equals(shard.best())
                                        || all.stream()
                                                .anyMatch(copy ->
                                                        copy.kind() != Copy.Kind.NODE
                                                                && copy.keys() != 0));
    }

    public boolean hasNoCopy() {
        return shard.need() == Survivors.Need.DATA || hasOnlyEmptyNodes();
    }

    /// {@return whether a copy with the writes up to this time is known to be newer than all nodes that answer}
    public boolean isOlderThan(long timeMs) {
        if (survivor == null || hasOnlyEmptyNodes()) {
            return true;
        }
        return survivor.timeMs() >= 0
                && !complete
                && timeMs - survivor.timeMs() > (hasOnlyFiles() ? 0 : MARGIN_MS);
    }

    /// {@return whether a copy with the writes up to this time cannot be compared with the nodes, because the age of their data is unknown}
    public boolean isIncomparableWith(long timeMs) {
        return !complete && timeMs > 0 && timeMs <= doubtUntilMs && !isOlderThan(timeMs);
    }

    /// {@return the copies that can be read and are newer than all nodes that answer, the newest first}
    ///
    /// A primary that has served since its start has all that a copy has, as far as this side of the cluster can know.
    public List<Copy> newerThanNodes() {
        if (shard.primary().equals(shard.best()) && !hasOnlyFiles()) {
            return List.of();
        }
        return all.stream()
                .filter(copy ->
                        copy.kind() != Copy.Kind.NODE
                                && copy.isReadable()
                                && isOlderThan(copy.timeMs()))
                .sorted(BY_TIME.reversed())
                .toList();
    }

    /// {@return the copy that loses least; empty if none can be read}
    public Optional<Copy> newest() {
        return newerThanNodes().stream()
                .findFirst()
                .or(() -> Optional.ofNullable(survivor).filter(_ -> !hasNoCopy()));
    }

    /// {@return whether a backup or an archive may have writes that the nodes lack}
    public boolean mayNeedBackup() {
        return hasNoCopy()
                || hasOnlyFiles()
                || newerThanNodes().stream().anyMatch(Copy::isLoadable);
    }

    /// {@return the place for `recover --from`}
    ///
    /// @param upToDate whether a node that has run until the outage has told of the copies
    public Optional<Copy> source(boolean upToDate) {
        return all.stream()
                .filter(Copy::isLoadable)
                .max(
                        Comparator.comparingLong(copy ->
                                copy.timeMs()
                                        + (copy.kind() == Copy.Kind.ARCHIVE && !upToDate
                                                ? BASE_INTERVAL_MS
                                                : 0)));
    }
}
