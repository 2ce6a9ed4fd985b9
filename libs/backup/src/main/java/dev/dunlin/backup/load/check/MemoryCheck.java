// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.write.Probes;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.List;

/// Compares the data of a trial run with the memory and the disks of the target's primaries and replicas.
///
/// Thread: the caller's.
public final class MemoryCheck {
    /// A cache under load is above its limit by up to this part.
    private static final int CACHE_EXCESS_PART = 32;

    /// Enough for the buffers of the load, in a target that has no other data.
    private static final long BUFFER_BYTES = 4 << 20;

    /// With [Probes#OVERFILL], a node takes this part of its limit in addition.
    private static final int OVERFILL_PART = 16;

    private static final String NO_EVICTION =
            "the target must not evict keys while later writes are copied, so raise maxmemory until the switch, or import only a snapshot or a scan";

    /// What the load is for.
    public enum Purpose {
        /// The data is that of a backup, which may be of a node that was full.
        RESTORE,
        /// Only snapshots are imported.
        COPY,
        /// Later writes are imported too. An evicted key would not be copied again, and a logged command on it would leave a wrong value.
        COPY_WITH_WRITES
    }

    private final Target target;
    private final LoadOptions options;
    private final Progress progress;
    private final Purpose purpose;
    private boolean overfills;

    public MemoryCheck(Target target, LoadOptions options, Purpose purpose, Progress progress) {
        this.purpose = purpose;
        this.target = target;
        this.options = options;
        this.progress = progress;
    }

    /// Throws if a shard cannot hold its part, and warns if that is in doubt.
    ///
    /// @return whether a shard will be a full cache, which may evict keys for its buffers and its backlog
    public boolean run(List<DryRunOutput> dryRuns) throws IOException {
        boolean fullCache = false;
        for (int i = 0; i < target.shards().size(); i++) {
            long snapshotBytes = 0;
            long overwritingBytes = 0;
            long logBytes = 0;
            for (DryRunOutput dryRun : dryRuns) {
                snapshotBytes += dryRun.snapshotBytes(i);
                overwritingBytes += dryRun.mayOverwrite() ? dryRun.snapshotBytes(i) : 0;
                logBytes += dryRun.footprint(i).logBytes();
            }
            if (snapshotBytes + logBytes > 0) {
                fullCache |=
                        check(target.shards().get(i), snapshotBytes, overwritingBytes, logBytes);
            }
        }
        return fullCache;
    }

    /// {@return after [#run], whether the load needs [Probes#OVERFILL]}
    public boolean overfills() {
        return overfills;
    }

    private boolean check(Shard shard, long snapshotBytes, long overwritingBytes, long logBytes)
            throws IOException {
        ServerInfo info = target.servers().info(shard);
        NodeMemory memory = NodeMemory.forLoad(info.fields());
        warnOfDisk(shard, info, snapshotBytes + logBytes);
        boolean merge = options.merges();
        boolean inDoubt =
                NodeMemory.isTight(
                        memory.usedBytesWith(snapshotBytes + logBytes), memory.limitBytes());
        long flushed =
                merge
                        ? 0
                        : (long)
                                (memory.dataBytes()
                                        * replacedShare(shard, info, memory.dataBytes(), inDoubt));

        // A merge may replace keys. Count on that only where being wrong evicts nothing.
        long replaced =
                merge && !memory.evicts() ? Math.min(memory.dataBytes(), overwritingBytes) : 0;
        long likely =
                snapshotBytes == 0 ? 0 : memory.usedBytesWith(snapshotBytes) - flushed - replaced;
        long most = memory.usedBytesWith(snapshotBytes + logBytes) - flushed;
        // A logged command on an evicted key would leave a wrong value.
        boolean fullCache =
                memory.evicts()
                        && !merge
                        && target.isWhole()
                        && logBytes == 0
                        && NodeMemory.isTight(likely, memory.limitBytes())
                        && snapshotBytes - memory.limitBytes()
                                <= memory.limitBytes() / CACHE_EXCESS_PART;
        boolean fullNode =
                purpose == Purpose.RESTORE
                        && !merge
                        && NodeMemory.isTight(most, memory.limitBytes())
                        && likely - memory.limitBytes() <= memory.limitBytes() / OVERFILL_PART
                        && snapshotBytes - memory.limitBytes()
                                <= memory.limitBytes() / CACHE_EXCESS_PART
                        && (target.isWhole() || target.keys(shard) == info.keys())
                        && Probes.mayOverfill(target);
        overfills |= fullNode;
        if (fullCache && purpose == Purpose.COPY_WITH_WRITES) {
            fullCache = false;
            compare(shard.address().toString(), likely, most, memory.limitBytes(), NO_EVICTION);
        } else if (fullCache) {
            progress.note(
                    "warning: "
                            + shard.address()
                            + " will be a full cache, and may evict some keys");
        } else if (fullNode && !memory.evicts() && !NodeMemory.fits(likely, memory.limitBytes())) {
            progress.note(
                    "warning: "
                            + shard.address()
                            + " will be full, and may refuse writes until you delete keys or raise maxmemory");
        } else {
            compare(
                    shard.address().toString(),
                    likely,
                    most,
                    memory.limitBytes(),
                    memory.limitedByProcess() ? NodeMemory.MORE_PROCESS_MEMORY : Link.MORE_MEMORY);
        }
        for (HostPort replica :
                target.isCluster() ? target.servers().replicas(shard) : List.<HostPort>of()) {
            long limit = limitOf(replica);
            if (limit < memory.limitBytes()) {
                compare("the replica " + replica, likely, most, limit, Link.MORE_MEMORY);
            }
        }
        return fullCache;
    }

    /// It only warns, because the file's size differs much from that in memory. A flush frees no space before the next rewrite.
    private void warnOfDisk(Shard shard, ServerInfo info, long bytes) {
        long freeBytes = Info.number(info.fields(), "dir_free_bytes", -1);
        if (Info.number(info.fields(), "aof_enabled", 0) == 1
                && freeBytes >= 0
                && freeBytes < bytes) {
            progress.note(
                    "warning: the disk of %s has %d MiB free, and its append-only file may grow by %d MiB; if the disk fills up, the load fails halfway"
                            .formatted(shard.address(), freeBytes >> 20, bytes >> 20));
        }
    }

    /// {@return the part of a shard's data that is deleted first}
    ///
    /// @param measure whether it matters enough to ask for the sizes of keys. Otherwise they are taken to be the same in all slots
    private double replacedShare(Shard shard, ServerInfo info, long dataBytes, boolean measure)
            throws IOException {
        if (target.isWhole()) {
            return 1;
        }
        double ofKeys = Math.min(1, (double) target.keys(shard) / Math.max(1, info.keys()));
        if (!measure || ofKeys == 0 || ofKeys == 1) {
            return ofKeys;
        }
        try (Link link = target.servers().connect(shard.address())) {
            SlotSet replaced = target.taken(shard.slots()).minus(target.kept());
            return SlotMemory.share(
                            link, info.databases().keySet(), shard.slots(), replaced, dataBytes)
                    .orElse(ofKeys);
        }
    }

    private long limitOf(HostPort replica) {
        try {
            return NodeMemory.of(target.servers().ask(replica, Link::info).fields()).limitBytes();
        } catch (IOException e) {
            progress.note(
                    "warning: the memory limit of the replica "
                            + replica
                            + " is not known: "
                            + e.getMessage());
            return NodeMemory.UNLIMITED;
        }
    }

    private void compare(String node, long likely, long most, long limit, String remedy)
            throws BackupException {
        boolean fits =
                NodeMemory.fits(likely, limit)
                        || (!options.merges()
                                && target.isWhole()
                                && likely <= limit - BUFFER_BYTES);
        if (!fits && !options.skipMemoryCheck()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "not enough memory: " + NodeMemory.comparison(node, likely, limit),
                    remedy + "; if the estimate is too high, --skip-memory-check tries anyway");
        }
        if (NodeMemory.isTight(most, limit)) {
            progress.note(
                    "warning: the data may not fit: if no write replaces another, "
                            + NodeMemory.comparison(node, most, limit));
        }
    }
}
