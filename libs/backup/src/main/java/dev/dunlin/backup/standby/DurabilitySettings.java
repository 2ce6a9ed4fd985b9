// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.FeedReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What protects the acknowledged writes of a shard. A standby has its own settings, so a switchover may weaken that.
///
/// Pure.
///
/// @param syncsToDisk whether a reply waits for the disk. Only lossless shards report that
/// @param fsync `appendfsync`
/// @param copiesMin how many nodes must have a write in lossless mode
record DurabilitySettings(
        boolean lossless,
        boolean syncsToDisk,
        long copiesMin,
        boolean appendOnly,
        Fsync fsync,
        boolean replicated) {
    /// The values of `appendfsync`, the weakest first.
    enum Fsync {
        NO,
        EVERYSEC,
        ALWAYS;

        /// A server that does not report the directive counts as having its default.
        static Fsync of(ServerInfo info) {
            return Stream.of(values())
                    .filter(each ->
                            info.text("directive_appendfsync")
                                    .startsWith("now=" + each.word() + ","))
                    .findAny()
                    .orElse(EVERYSEC);
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static DurabilitySettings of(FeedReport.Shape shape, ServerInfo info) {
        return new DurabilitySettings(
                shape.lossless(),
                info.text("durability_strength").equals("disk"),
                Math.max(1, info.number("durability_min_copies")),
                shape.appendOnly(),
                Fsync.of(info),
                shape.replicas() > 0);
    }

    /// {@return in what the standby is weaker than the active cluster} Each counts as its weakest shards.
    static List<Advice> warnings(
            List<DurabilitySettings> active, List<DurabilitySettings> standby) {
        DurabilitySettings from = active.stream().reduce(DurabilitySettings::weakest).orElseThrow();
        DurabilitySettings to = standby.stream().reduce(DurabilitySettings::weakest).orElseThrow();
        List<Advice> warnings = new ArrayList<>();
        if (from.lossless && !to.lossless) {
            warnings.add(
                    Advice.of(
                            "the other cluster is lossless, and this one is not: a failover can lose acknowledged writes."
                                    + " Next: ",
                            clusterctl("durability lossless")));
        } else if (from.lossless && to.copiesMin < from.copiesMin) {
            warnings.add(
                    Advice.of(
                            "the other cluster acknowledges a write when "
                                    + from.copiesMin
                                    + " nodes have it, and this one needs only "
                                    + to.copiesMin
                                    + ". Next: ",
                            clusterctl("durability lossless --min-copies", from.copiesMin)));
        }
        if (from.appendOnly && !to.appendOnly) {
            warnings.add(
                    Advice.of(
                            "the other cluster has append-only files, and this one does not: a restart can lose writes."
                                    + " Next: ",
                            clusterctl("config set appendonly=yes")));
        } else if (from.syncsToDisk && to.lossless && !to.syncsToDisk) {
            warnings.add(
                    Advice.of(
                            "the other cluster syncs each write to disk, and this one does not:"
                                    + " a power failure can lose acknowledged writes."
                                    + " Next: ",
                            clusterctl("durability lossless --strength disk")));
        } else if (from.appendOnly && !to.syncsToDisk && to.fsync.compareTo(from.fsync) < 0) {
            warnings.add(
                    Advice.of(
                            "the other cluster has appendfsync "
                                    + from.fsync.word()
                                    + ", and this one has "
                                    + to.fsync.word()
                                    + ": a power failure can lose more writes. Next: ",
                            clusterctl("config set", "appendfsync=" + from.fsync.word())));
        }
        if (from.replicated && !to.replicated) {
            warnings.add(
                    Advice.of(
                            "each shard of the other cluster has a replica, and a shard of this one has none."
                                    + " Next: ",
                            clusterctl("add-node")));
        }
        return warnings;
    }

    private DurabilitySettings weakest(DurabilitySettings other) {
        return new DurabilitySettings(
                lossless && other.lossless,
                syncsToDisk && other.syncsToDisk,
                Math.min(copiesMin, other.copiesMin),
                appendOnly && other.appendOnly,
                fsync.compareTo(other.fsync) < 0 ? fsync : other.fsync,
                replicated && other.replicated);
    }
}
