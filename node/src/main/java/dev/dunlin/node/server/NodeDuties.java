// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.cluster.NodeStall.Reason;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.client.IdleClients;
import dev.dunlin.node.client.SlowReaders;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.health.Readiness;
import dev.dunlin.node.loop.Duties;
import dev.dunlin.node.observe.Stalls;
import dev.dunlin.node.persistence.LeftoverDump;
import dev.dunlin.node.pressure.MemoryQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The periodic work of a node.
///
/// Thread: the duties run on the node's loop.
final class NodeDuties {
    private final NodeParts parts;
    private final LeftoverDump leftoverDump = new LeftoverDump();

    NodeDuties(NodeParts parts) {
        this.parts = parts;
    }

    /// {@return what has to be done at each tick, in this order}
    Duties create() {
        var demotions =
                new Demotions(
                        parts.policy, parts.sentinel, parts.clients, () -> checkBlocked(parts));
        parts.keyspace.feed().onRefusal(() -> demotions.demoted(parts::offer));
        var idleClients = new IdleClients(parts.settings, parts.clients);
        var slowReaders = new SlowReaders(parts.clients::all);
        return new Duties()
                .add("observation", this::observe)
                .add("disk space", this::measureDisk)
                .add("replication", () -> parts.replication.tick(parts.loop.steadyMs()))
                .add("snapshots", parts.snapshots::tick)
                .add("saving", parts.persistence::tick)
                .add("the append-only file", parts.appendOnly::tick)
                .add("file checks", parts.fileChecks::tick)
                .add("setting data aside", parts.setAside::tick)
                .add("lossless mode", parts.inSync::tick)
                .add("latency events", this::noteLatencies)
                .add("the size of commits", parts.commitBatcher::tick)
                .add("reports to the cluster", parts.clusterOrders::report)
                .add("the announced name", parts.membership::followName)
                .add("the age of the data", this::observeDataAge)
                .add("state files", () -> parts.records.tick(parts.loop.steadyMs()))
                .add("moves of keys", parts.migrator::tick)
                .add("slot migrations", parts.slotMigrator::checkProgress)
                .add("the change feed", parts.changeFeed::tick)
                .add("demotions", demotions::tick)
                .add("shutdown", () -> parts.shutdown.check(parts.loop.steadyMs()))
                .add("the stored configuration", parts.configurationSync::tick)
                .add("held commands", parts.retries)
                .add("the primary port", parts.primaryPort::tick)
                .add("blocked clients", () -> checkBlocked(parts))
                .add("slow readers", () -> check(slowReaders))
                .add("idle clients", () -> idleClients.tick(parts.loop.steadyMs()))
                .add("certificates and secrets", parts.network::tick)
                .add("eviction", parts.memoryLimit::tick)
                .add("defragmentation", parts.defragmentation::tick)
                .add("the memory budget", parts.memory::tick)
                .add("clients' memory", parts.clientMemory::tick)
                .add("clients that wait for memory", parts.connections.pressure()::tick)
                .add("expiry", parts.expiryAndReclaim::tick)
                .add("receipts", () -> parts.keyspace.receipts().expire(parts.loop.unixMs()))
                .add("key sizes", parts.context.keySizes()::tick)
                .add("the audit log", () -> parts.auditLog.tick(parts.loop.steadyMs()))
                .add("health", this::reportHealth);
    }

    private void observe() {
        parts.keyspace.access().time(parts.loop.steadyMs());
        parts.observation.sample(
                parts.loop.steadyMs(),
                parts.stats.commandsProcessed,
                parts.stats.bytesReceived,
                parts.stats.bytesSent,
                parts.keyspace.usedBytes() + parts.replication.log().memoryBytes());
        parts.observation.sampleReplication(
                parts.loop.steadyMs(),
                parts.replication.stats().bytesReceived(),
                parts.replication.stats().bytesSent());
        parts.observation.loop().sample(parts.loop.steadyMs(), parts.loop.turns());
    }

    /// Only INFO of a cluster's node and a full sync from a file need the result.
    private void measureDisk() {
        if (parts.clustered || !parts.settings.get(Directives.REPL_DISKLESS_SYNC)) {
            parts.diskBudget.tick(parts.loop.steadyMs(), parts.background);
            parts.observation.freeDiskBytes(parts.diskBudget.freeBytes());
            parts.observation.diskId(parts.diskBudget.diskId());
        }
        if (parts.clustered) {
            parts.observation.leftoverDump(
                    leftoverDump.tick(parts.loop.steadyMs(), parts.settings, parts.background));
        }
    }

    private void observeDataAge() {
        ClusterMember member = parts.membership.member();
        if (member != null) {
            parts.records
                    .dataTime()
                    .observe(
                            member.view(),
                            member.status(),
                            parts.loop.steadyMs(),
                            parts.loop.unixMs());
            parts.records
                    .restartLosses()
                    .observe(
                            member.view(),
                            parts.records.dataTime().isCurrent(),
                            parts.keyspace.feed().state().pairing(),
                            parts.keyspace.size(),
                            parts.appendOnly.isOn()
                                    ? parts.replication.log().effectsOffset()
                                    : parts.context.dirty(),
                            parts.replication.lastWrite(),
                            parts.loop.unixMs());
            parts.records
                    .restartLosses()
                    .observeCommits(
                            member.view(),
                            parts.inSync.committedWritesOffset(member.view(), member.status()),
                            parts.keyspace.size(),
                            parts.loop.unixMs());
        }
    }

    /// These waits end on other threads or in the hot path, where only the longest one is noted.
    private void noteLatencies() {
        long thresholdMs = parts.settings.get(Directives.LATENCY_MONITOR_THRESHOLD);
        ObjLongConsumer<String> note =
                (event, spentNs) ->
                        parts.observation
                                .latency()
                                .addIfSlow(event, spentNs, thresholdMs, parts.loop.unixMs());
        Stalls stalls = parts.observation.stalls();
        parts.appendOnly.takeLongestWaits((event, tookNs, endNs) -> {
            if (event != null) {
                note.accept(event, tookNs);
            }
            long tookMs = TimeUnit.NANOSECONDS.toMillis(tookNs);
            stalls.waited(Reason.of(Cause.SYNC), tookMs, parts.loop.clock().at(endNs));
        });
        note.accept("commit", parts.inSync.takeLongestCommitNs());
        MemoryQueue.Waited forMemory = parts.connections.pressure().takeLongestWait();
        stalls.waited(Reason.of(Cause.MEMORY), forMemory.durationMs(), forMemory.endMs());
        stalls.tick(parts.loop.steadyMs(), parts.loop.unixMs());
    }

    private void reportHealth() {
        // First, so that /active cannot pass between the two.
        parts.health.observePartner(
                FeedStatus.answerOf(
                        parts.keyspace.feed().state(), ChangeFeed.asksPartner(parts.settings)),
                parts.changeFeed.awaitsRole(),
                parts.loop.steadyMs());
        parts.health.observe(
                new Readiness.Facts(
                        parts.shutdown.isUnderWay(),
                        parts.loadProgress.isLoading() || parts.configurationSync.isStuck(),
                        parts.clustered,
                        clusterView(),
                        parts.replication.asReplica().linkState(),
                        parts.observation.isWarmingUp()));
    }

    private @Nullable ClusterView clusterView() {
        ClusterMember member = parts.membership.member();
        return member == null ? null : member.view();
    }

    private void check(SlowReaders slowReaders) {
        if (parts.hotSettings.hasSoftLimit()) {
            slowReaders.check(parts.stats.bytesSent);
        }
    }

    /// The check needs the date, because the keys that clients wait for can expire.
    static void checkBlocked(NodeParts parts) {
        parts.runner.checkBlocked(parts.loop.unixMs());
    }
}
