// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.model.DataSize;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.NeedsStaging;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.staging.MemoryMeter;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.backup.load.write.Probes;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares the data of a trial run with the memory and the disks of the target's primaries and replicas. Unless an upper bound of the data
/// clearly fits, the data is measured in a temporary node (ADR 58).
///
/// Thread: the caller's.
public final class MemoryCheck {
    /// A cache under load is above its limit by up to this part.
    private static final int CACHE_EXCESS_PART = 32;

    /// Enough for the buffers of the load, in a target that has no other data.
    private static final long BUFFER_BYTES = 4 << 20;

    /// With [Probes#OVERFILL], a node takes this part of its limit in addition.
    private static final int OVERFILL_PART = 16;

    /// The table of a slot, which the temporary node lacks because it is no cluster.
    private static final int SLOT_BYTES = 96;

    private static final String NO_EVICTION =
            "the target must not evict keys while later writes are copied, so raise maxmemory until the switch, or import only a snapshot or a scan";

    private static final String MAY_EVICT =
            "raise maxmemory, or add --accept target-evictions, because a full cache evicts some keys";

    private static final String SECOND_COPY =
            "a merge needs room for a second copy of its largest key, so ";

    /// What the load is for.
    public enum Purpose {
        /// The data is that of a backup, which may be of a node that was full.
        RESTORE,
        /// Only snapshots are imported.
        COPY,
        /// Later writes are imported too. An evicted key would not be copied again, and a logged command on it would leave a wrong value.
        COPY_WITH_WRITES
    }

    /// An input, and what its trial run has found.
    private record Tried(Input input, DryRunOutput dryRun) {}

    /// @param overwritingBytes the part of `snapshotBytes` that may replace keys of the target
    /// @param twiceBytes the part of that which may be there beside the old values: the largest key of each input, as these run at once
    private record Measured(long snapshotBytes, long overwritingBytes, long twiceBytes) {}

    private final Pass trial;
    private final Target target;
    private final LoadOptions options;
    private final Progress progress;
    private final Purpose purpose;
    private final Staging staging;
    private final Resources temporaryNode = new Resources();
    private @Nullable MemoryMeter meter;
    private boolean overfills;

    public MemoryCheck(Pass trial, Purpose purpose, Staging staging, Progress progress) {
        this.trial = trial;
        this.target = trial.target();
        this.options = trial.options();
        this.purpose = purpose;
        this.staging = staging;
        this.progress = progress;
    }

    /// Throws if a shard cannot hold its part, and warns if it will be nearly full.
    ///
    /// @param dryRuns one for each input
    /// @throws NeedsStaging if the load deletes keys, and may then fail in its log
    public void run(List<Input> all, List<DryRunOutput> dryRuns) throws IOException {
        List<Tried> inputs =
                IntStream.range(0, all.size())
                        .mapToObj(i -> new Tried(all.get(i), dryRuns.get(i)))
                        .toList();
        try (temporaryNode) {
            for (int i = 0; i < target.shards().size(); i++) {
                check(i, inputs);
            }
        }
    }

    /// {@return after [#run], whether the load needs [Probes#OVERFILL]}
    public boolean overfills() {
        return overfills;
    }

    private void check(int index, List<Tried> inputs) throws IOException {
        var snapshot = new DataSize();
        var log = new DataSize();
        for (Tried each : inputs) {
            snapshot.add(each.dryRun().snapshotSize(index));
            log.add(each.dryRun().logSize(index));
        }
        long bytesMax = snapshot.memoryBytesMax() + log.memoryBytesMax();
        if (bytesMax == 0 && !hasUncountedKeys()) {
            return;
        }
        Shard shard = target.shards().get(index);
        ServerInfo info = target.servers().info(shard);
        NodeMemory memory = NodeMemory.forLoad(info.fields());
        warnOfDisk(shard, info, snapshot.bytes() + log.bytes());
        Map<HostPort, Long> smallerReplicas = replicasBelow(shard, memory.limitBytes());
        long leastLimit = smallerReplicas.values().stream().reduce(memory.limitBytes(), Math::min);
        boolean merge = options.merges();
        long surelyFlushed = !merge && target.isWhole() ? memory.dataBytes() : 0;
        boolean deletes = !merge && target.keys(shard) > 0;
        if (!NodeMemory.isTight(memory.usedBytesWith(bytesMax) - surelyFlushed, leastLimit)
                && !(deletes && hasUncountedKeys())) {
            return;
        }
        boolean mayOverfill =
                purpose == Purpose.RESTORE
                        && !merge
                        && (target.isWhole() || target.keys(shard) == info.keys())
                        && Probes.mayOverfill(target);
        if (options.skipMemoryCheck()) {
            progress.note("warning: the data may not fit into " + shard.address());
            overfills |= mayOverfill;
            return;
        }

        long flushed = merge ? 0 : flushedBytes(shard, info, memory.dataBytes());
        Measured measured = measure(index, inputs);
        long snapshotBytes =
                deletes && !NodeMemory.isOfDunlin(info.fields())
                        ? snapshot.inRedisBytesMax(measured.snapshotBytes())
                        : measured.snapshotBytes();
        long logBytes = log.bytes();
        if (deletes
                && log.memoryBytesMax() > 0
                && NodeMemory.isTight(
                        memory.usedBytesWith(snapshotBytes + log.memoryBytesMax()) - flushed,
                        leastLimit)) {
            throw new NeedsStaging("its result might not fit into " + shard.address());
        }

        // A merge may replace keys. Count on that only where being wrong evicts nothing.
        long overwritten =
                merge && !memory.evicts()
                        ? Math.min(memory.dataBytes(), measured.overwritingBytes())
                        : 0;
        // An old value is freed only when the new one is complete.
        long replaced = Math.max(0, overwritten - measured.twiceBytes());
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
                mayOverfill
                        && NodeMemory.isTight(most, memory.limitBytes())
                        && likely - memory.limitBytes() <= memory.limitBytes() / OVERFILL_PART
                        && snapshotBytes - memory.limitBytes()
                                <= memory.limitBytes() / CACHE_EXCESS_PART;
        overfills |= fullNode;
        if (fullCache && purpose == Purpose.COPY_WITH_WRITES) {
            compare(shard.address().toString(), likely, most, memory.limitBytes(), NO_EVICTION);
        } else if (fullCache && !options.accepts(OmissionKind.TARGET_EVICTIONS)) {
            compare(shard.address().toString(), likely, most, memory.limitBytes(), MAY_EVICT);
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
                    (merge && measured.twiceBytes() > 0 ? SECOND_COPY : "")
                            + (memory.limitedByProcess()
                                    ? NodeMemory.MORE_PROCESS_MEMORY
                                    : Link.MORE_MEMORY));
        }
        for (var replica : smallerReplicas.entrySet()) {
            compare(
                    "the replica " + replica.getKey(),
                    likely,
                    most,
                    replica.getValue(),
                    Link.MORE_MEMORY);
        }
    }

    private boolean hasLog() {
        return purpose == Purpose.COPY_WITH_WRITES || trial.log() != Pass.Log.NONE;
    }

    /// A trial learns only after the snapshot that a log follows, and has by then left out the expired keys that this may need.
    private boolean hasUncountedKeys() {
        return hasLog() && trial.tally().expired().sum() > 0;
    }

    private Measured measure(int index, List<Tried> inputs) throws IOException {
        Shard shard = target.shards().get(index);
        SlotSet slots = target.taken(shard.slots());
        List<Tried> needed =
                inputs.stream()
                        .filter(each -> each.input().slots().intersects(slots))
                        .filter(each ->
                                each.dryRun().snapshotSize(index).memoryBytesMax() > 0
                                        || hasUncountedKeys())
                        .filter(each -> each.dryRun().writtenShare() > 0)
                        .toList();
        long snapshotBytes = 0;
        long overwritingBytes = 0;
        long twiceBytes = 0;
        for (Tried each : needed) {
            DryRunOutput dryRun = each.dryRun();
            if (meter == null) {
                meter = staging.meter(target, temporaryNode);
            }
            var phase = progress.begin("measuring for " + shard.address(), each.input().bytes());
            MemoryMeter.Size size =
                    meter.measure(
                            each.input(),
                            slots,
                            options,
                            hasLog() ? Pass.Log.HIDDEN : Pass.Log.NONE,
                            phase);
            long bytes = size.bytes();
            if (target.isCluster()) {
                bytes += (long) SLOT_BYTES * dryRun.slots().intersect(slots).count();
            }
            bytes = (long) (bytes * dryRun.writtenShare());
            snapshotBytes += bytes;
            overwritingBytes += dryRun.mayOverwrite() ? bytes : 0;
            twiceBytes += dryRun.mayOverwrite() ? size.largestKeyBytes() : 0;
        }
        return new Measured(snapshotBytes, overwritingBytes, twiceBytes);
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

    /// {@return the memory that the load frees before it writes}
    private long flushedBytes(Shard shard, ServerInfo info, long dataBytes) throws IOException {
        double ofKeys =
                target.isWhole()
                        ? 1
                        : Math.min(1, (double) target.keys(shard) / Math.max(1, info.keys()));
        long byCount = (long) (dataBytes * ofKeys);
        if (ofKeys == 0 || ofKeys == 1) {
            return byCount;
        }
        // Slots that refuse clients have only what an interrupted load has left.
        return Math.min(dataBytes, SlotMemory.ofReplacedKeys(target, shard).orElse(byCount));
    }

    /// {@return the limits of those replicas that have a lower one}
    private Map<HostPort, Long> replicasBelow(Shard shard, long limitBytes) throws IOException {
        Map<HostPort, Long> limits = new LinkedHashMap<>();
        for (HostPort replica :
                target.isCluster() ? target.servers().replicas(shard) : List.<HostPort>of()) {
            limits.put(replica, limitOf(replica));
        }
        limits.values().removeIf(limit -> limit >= limitBytes);
        return limits;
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
        if (!fits) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "not enough memory: " + NodeMemory.comparison(node, likely, limit),
                    remedy + "; --skip-memory-check tries anyway, and may fail halfway");
        }
        if (NodeMemory.isTight(most, limit)) {
            progress.note(
                    "warning: the data may not fit: if no write replaces another, "
                            + NodeMemory.comparison(node, most, limit));
        }
    }
}
