// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.upkeep;

import dev.dunlin.node.client.ClientMemory;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.eviction.EvictionPolicy;
import dev.dunlin.node.eviction.EvictionTime;
import dev.dunlin.node.eviction.ResidentRules;
import dev.dunlin.node.eviction.Victims;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.memory.CeilingRules;
import dev.dunlin.node.memory.MemoryAccount;
import dev.dunlin.node.observe.LatencyMonitor;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.store.keyspace.AccessStamp;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the node's memory below `maxmemory`. If too much is in use when a command arrives, keys are evicted before it runs. If
/// that takes longer than a command should wait, the rest is evicted in later turns of the loop, unless writers outrun that ([ResidentRules]).
///
/// ```
/// counted        keys, their tables | clients' buffers | the log, up to the size of its backlog
/// not counted    clients' buffers, if they borrow from a known memory limit
///                what the log keeps beyond that for slow replicas: evicting keys would only make it longer
///                the part of the backlog that only uses free memory (BacklogSize)
///                deleted data that a running snapshot still has to write
/// ```
///
/// If `maxmemory` is missing or does not fit the memory limit of the process, the same happens when that memory really runs out.
///
/// The spare room of values that have grown, and deleted data that still takes memory, are freed first, so that no key is evicted for memory that becomes free anyway. The copies
/// of a slot migration go next: their owner still has these keys, so the migration fails and nothing is lost.
///
/// Thread: owned by the node's loop.
public final class MemoryLimit {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryLimit.class);

    /// How many deleted entries to free in one step.
    private static final int RECLAIM_ENTRIES = 32;

    /// How many steps to take before the clock is read again.
    private static final int STEPS_PER_LOOK = 16;

    /// How long a command may wait for an eviction that lags behind the writers.
    private static final long LAGGING_TIME_LIMIT_NS = 25_000_000;

    /// The part of the data region that is reserved for the last admitted command, and for
    /// fragmentation. A full region stops the node.
    private static final int RESERVED_PART = 32;

    /// The part of `maxmemory` that migrated keys leave free, because clients' buffers are measured only from time to time.
    private static final int MIGRATION_MARGIN_PART = 32;

    private static final int STANDBY_MARGIN_PART = 16;

    private static final long CEILING_WARNING_PAUSE_MS = 600_000;

    private static final Setting<?>[] SETTINGS = {
        Directives.MAX_MEMORY,
        Directives.MAX_MEMORY_POLICY,
        Directives.REPL_BACKLOG_BYTES,
        Directives.IMPORT_MODE,
        Directives.MAX_MEMORY_SAMPLES,
        Directives.EVICTION_TENACITY,
        Directives.REPLICA_IGNORE_MAX_MEMORY,
        Directives.LFU_DECAY_TIME,
        Directives.LFU_LOG_FACTOR
    };

    private final NodeLoop loop;
    private final Settings settings;
    private final BufferShares shares;
    private final Keyspace keyspace;
    private final CommandRunner runner;
    private final ReplicationLog log;
    private final ClientMemory clients;
    private final MemoryAccount memory;
    private final KeyspaceStats stats;
    private final LatencyMonitor latency;
    private final BooleanSupplier mayEvict;
    private final BooleanSupplier dropCopies;
    private final Runnable endOfTurn;
    private final Victims victims;
    private final CeilingRules ceiling = new CeilingRules();
    private final BooleanSupplier fits = this::fits;

    /// Data may not take more, whatever `maxmemory` says.
    private final long dataBytesMax;

    private long limitBytes;

    /// See [KeyspaceStats#dataCeilingBytes], which repeats it for INFO.
    private long ceilingBytes = Long.MAX_VALUE;

    private long nextCeilingWarningMs = Long.MIN_VALUE;
    private long backlogBytesWanted;
    private long timeLimitNs;
    private ResidentRules rules = new ResidentRules(0);

    /// The size of the data when eviction last stopped, or the settings changed.
    private long dataBytesBefore;

    /// What the log counts for, as of the last tick.
    private long logBytes;

    private boolean evicting;

    /// @param mayEvict whether the node may delete keys by itself now; while it may not, no command is refused for lack of memory
    /// @param dropCopies deletes some keys that a slot migration has copied; false when there are none
    /// @param endOfTurn sends what was logged
    public MemoryLimit(
            NodeLoop loop,
            Settings settings,
            BufferShares shares,
            Keyspace keyspace,
            CommandRunner runner,
            ReplicationLog log,
            ClientMemory clients,
            MemoryAccount memory,
            BooleanSupplier mayEvict,
            BooleanSupplier dropCopies,
            Runnable endOfTurn) {
        this.loop = loop;
        this.settings = settings;
        this.shares = shares;
        this.keyspace = keyspace;
        this.runner = runner;
        this.log = log;
        this.clients = clients;
        this.memory = memory;
        this.stats = runner.context().services().stats();
        this.latency = runner.context().services().observation().latency();
        this.mayEvict = mayEvict;
        this.dropCopies = dropCopies;
        this.endOfTurn = endOfTurn;
        this.dataBytesMax = keyspace.regionBytes() - keyspace.regionBytes() / RESERVED_PART;
        this.victims = new Victims(keyspace, new SplittableRandom());
        settings.onChange(this::settingsChanged, SETTINGS);
        configure();
        checkFit();
    }

    private void configure() {
        EvictionPolicy policy = EvictionPolicy.of(settings.get(Directives.MAX_MEMORY_POLICY));
        boolean importing = settings.get(Directives.IMPORT_MODE);
        victims.configure(
                importing ? EvictionPolicy.NOEVICTION : policy,
                settings.get(Directives.MAX_MEMORY_SAMPLES));
        keyspace.access()
                .configure(
                        switch (policy.order()) {
                            case IDLE -> AccessStamp.Recorded.IDLE_TIME;
                            case UNCHANGED -> AccessStamp.Recorded.UNCHANGED_TIME;
                            case FREQUENCY -> AccessStamp.Recorded.FREQUENCY;
                            case EXPIRY, RANDOM, NONE -> AccessStamp.Recorded.NOTHING;
                        },
                        settings.get(Directives.LFU_LOG_FACTOR),
                        settings.get(Directives.LFU_DECAY_TIME));
        limitBytes = settings.get(Directives.MAX_MEMORY);
        backlogBytesWanted = BacklogSize.of(settings, shares).wantedBytes();
        rules = new ResidentRules(limitBytes);
        dataBytesBefore = dataBytes();
        timeLimitNs = EvictionTime.limitNanos(settings.get(Directives.EVICTION_TENACITY));
        measureOthers();
    }

    private void settingsChanged() {
        long before = limitBytes;
        configure();
        if (limitBytes != before) {
            checkFit();
        }
        if (limitBytes != before && isOverMaxMemory()) {
            LOG.warn(
                    "maxmemory is below the current memory usage maxmemory={} used={}",
                    limitBytes,
                    usedBytes());
        }
    }

    private void checkFit() {
        stats.memoryLimitBytes = memory.limitBytes();
        stats.maxMemoryFittingBytes = memory.fittingBytes(settings.nodesInProcess());
        if (memory.limitBytes() > 0 && limitBytes > stats.maxMemoryFittingBytes) {
            LOG.warn(
                    "maxmemory does not fit the memory limit, so maxmemory-policy may apply earlier; lower it to the fitting size, or raise the limit maxmemory={} maxmemory_fitting={} limit_bytes={}",
                    limitBytes,
                    stats.maxMemoryFittingBytes,
                    memory.limitBytes());
        }
    }

    /// A node that cannot evict, because it loads or replicates, has no ceiling. So it starts from the data that it has then.
    private void measureCeiling() {
        boolean fits = limitBytes > 0 && limitBytes <= stats.maxMemoryFittingBytes;
        if (fits || memory.limitBytes() == 0 || !mayEvict.getAsBoolean()) {
            ceiling.reset();
            ceilingBytes = Long.MAX_VALUE;
        } else {
            // Spare room is not resident until it is written.
            long writtenBytes = dataBytes() - keyspace.allocator().spareBytes();
            ceilingBytes =
                    memory.dataCeilingBytes(ceiling, writtenBytes, settings.nodesInProcess());
        }
        stats.dataCeilingBytes = ceilingBytes;
    }

    private void warnOfCeiling() {
        if (dataBytes() > ceilingBytes && loop.steadyMs() >= nextCeilingWarningMs) {
            nextCeilingWarningMs = loop.steadyMs() + CEILING_WARNING_PAUSE_MS;
            LOG.warn(
                    "the memory limit is nearly reached, so maxmemory-policy applies now; raise the limit or add shards used={} maxmemory_fitting={} limit_bytes={}",
                    dataBytes(),
                    stats.maxMemoryFittingBytes,
                    memory.limitBytes());
        }
    }

    /// {@return the bytes that count towards the limit}
    private long usedBytes() {
        return dataBytes() + logBytes + clients.countedBytes();
    }

    private long dataBytes() {
        return keyspace.usedBytes() - keyspace.keptBytes();
    }

    private boolean fits() {
        return !isOver();
    }

    private boolean isOver() {
        return isOverMaxMemory() || dataBytes() > ceilingBytes;
    }

    private boolean isOverMaxMemory() {
        return (limitBytes > 0 && usedBytes() > limitBytes) || keyspace.usedBytes() > dataBytesMax;
    }

    private void measureOthers() {
        if (limitBytes > 0) {
            logBytes = Math.min(log.memoryBytes(), log.backlogBytes());
            clients.measureIfDue();
        }
        long freeBytes = limitBytes - keyspace.usedBytes() - clients.countedBytes();
        log.extendBacklog(Math.clamp(freeBytes, 0, backlogBytesWanted));
    }

    /// {@return whether the node can keep a migrated key that it has just built, without evicting}
    ///
    /// @param payloadBytes what the key will add to the log
    public boolean hasRoomForMigratedKey(long payloadBytes) {
        long logBytesAfter =
                log.active()
                        ? Math.min(log.memoryBytes() + payloadBytes, log.backlogBytes())
                        : logBytes;
        return hasRoom(logBytesAfter - logBytes + limitBytes / MIGRATION_MARGIN_PART);
    }

    /// {@return whether a standby may apply more writes} It cannot evict, and its source may be at the same limit. So it needs some room above
    /// `maxmemory`, or it would never get the deletions that make room.
    public boolean hasRoomForStandby() {
        return hasRoom(-limitBytes / STANDBY_MARGIN_PART);
    }

    /// @param freeBytes how much of `maxmemory` must be free; if negative, by how much it may be exceeded
    private boolean hasRoom(long freeBytes) {
        return keyspace.releaseSpareUntil(() ->
                hasRoomInProcess() && (limitBytes == 0 || usedBytes() + freeBytes <= limitBytes));
    }

    private boolean hasRoomInProcess() {
        return keyspace.usedBytes() <= dataBytesMax && dataBytes() <= ceilingBytes;
    }

    /// Called on every tick, so that a node without traffic also gets below its limit.
    public void tick() {
        measureOthers();
        if (memory.limitBytes() != stats.memoryLimitBytes) {
            checkFit();
        }
        measureCeiling();
        long evicted = stats.evictedKeys;
        makeRoom();
        if (stats.evictedKeys != evicted) {
            endOfTurn.run();
        }
    }

    /// Evicts keys if more memory is in use than allowed. Called before each command.
    ///
    /// @return false when too much is in use and no key can be evicted
    public boolean makeRoom() {
        if (keyspace.releaseSpareUntil(fits)) {
            if (stats.evictionExceededSinceNs != 0) {
                stats.evictionSettled(System.nanoTime());
            }
            return true;
        }
        clients.forgetFreed();
        if (!mayEvict.getAsBoolean()) {
            return true;
        }
        warnOfCeiling();
        return evictUntilItFits();
    }

    /// {@return false when there is no key left to evict}
    private boolean evictUntilItFits() {
        long startNs = System.nanoTime();
        if (stats.evictionExceededSinceNs == 0) {
            stats.evictionExceededSinceNs = startNs;
        }
        boolean found = true;
        for (int step = 1; found && isOver(); step++) {
            if (keyspace.hasGarbage()) {
                keyspace.reclaim(RECLAIM_ENTRIES);
            } else if (!dropCopies.getAsBoolean()) {
                // The keys of a standby are deleted only by its source.
                found = !keyspace.feed().refusesWrites() && victims.find();
                if (found) {
                    evict();
                }
            }
            if (step % STEPS_PER_LOOK == 0 && isTimeUp(System.nanoTime() - startNs)) {
                break;
            }
        }
        dataBytesBefore = dataBytes();
        long endNs = System.nanoTime();
        note("eviction-cycle", endNs - startNs);
        if (!isOver()) {
            stats.evictionSettled(endNs);
        } else if (found && !evicting) {
            evicting = true;
            loop.submitNextTurn(this::goOn);
        }
        return found;
    }

    private boolean isTimeUp(long spentNs) {
        return spentNs > timeLimitNs && (spentNs > LAGGING_TIME_LIMIT_NS || !evictionLags());
    }

    /// Above the ceiling there is no margin.
    private boolean evictionLags() {
        return rules.evictionLags(dataBytes(), dataBytesBefore)
                || dataBytes() > Math.max(ceilingBytes, dataBytesBefore);
    }

    private void evict() {
        long startNs =
                settings.get(Directives.LATENCY_MONITOR_THRESHOLD) > 0 ? System.nanoTime() : 0;
        runner.removals().evict(victims.database(), victims.slot(), victims.ref(), victims.hash());
        if (startNs != 0) {
            note("eviction-del", System.nanoTime() - startNs);
        }
    }

    private void goOn() {
        evicting = false;
        loop.turn();
        makeRoom();
        endOfTurn.run();
    }

    private void note(String event, long spentNs) {
        latency.addIfSlow(
                event, spentNs, settings.get(Directives.LATENCY_MONITOR_THRESHOLD), loop.unixMs());
    }
}
