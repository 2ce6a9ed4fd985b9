// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.heap.HeapAccount;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What a node records about itself: when it was started, how busy it is, what was slow.
///
/// Thread: owned by the node's loop.
public final class Observation {
    private static final int RUN_ID_BYTES = 20;

    private final String runId;
    private final long startMs;
    private final String transport;
    private final RateSampler commands = new RateSampler();
    private final RateSampler received = new RateSampler();
    private final RateSampler sent = new RateSampler();
    private final RateSampler receivedOfPrimary = new RateSampler();
    private final RateSampler sentToReplicas = new RateSampler();
    private final Map<CommandLog.Kind, CommandLog> logs = new EnumMap<>(CommandLog.Kind.class);
    private final LatencyMonitor latency = new LatencyMonitor();
    private final Stalls stalls;
    private final LoopStats loop = new LoopStats(ProcessStats::threadBusyNs);
    private final SlotCounters slotCounters = new SlotCounters();
    private final Promotions promotions = new Promotions();
    private final Flushes flushes = new Flushes();
    private @Nullable HotKeySession hotKeys;
    private long peakBytes;
    private long startupBytes;
    private long systemBytes;
    private long freeDiskBytes = -1;
    private String diskId = "";
    private boolean leftoverDump;
    private boolean warmingUp;

    /// @param transport how sockets are watched
    /// @param steadyMs reads the loop's clock; any thread
    public Observation(
            String transport, LongSupplier steadyMs, RandomGenerator random, HeapAccount heap) {
        this.transport = transport;
        this.startMs = steadyMs.getAsLong();
        this.stalls = new Stalls(steadyMs);
        byte[] id = new byte[RUN_ID_BYTES];
        random.nextBytes(id);
        this.runId = HexFormat.of().formatHex(id);
        for (CommandLog.Kind kind : CommandLog.Kind.values()) {
            logs.put(kind, new CommandLog(heap.open()));
        }
    }

    /// {@return whether the process still exercises its code, so that clients would find this node slow}
    public boolean isWarmingUp() {
        return warmingUp;
    }

    public void warmingUp(boolean yes) {
        warmingUp = yes;
    }

    /// {@return the free space on the disk of `dir`; -1 if that is not known}
    public long freeDiskBytes() {
        return freeDiskBytes;
    }

    public void freeDiskBytes(long bytes) {
        freeDiskBytes = bytes;
    }

    /// {@return the id of the file system of `dir`; empty if that is not known}
    public String diskId() {
        return diskId;
    }

    public void diskId(String id) {
        diskId = id;
    }

    /// {@return whether a node without persistence has a dump file}
    public boolean hasLeftoverDump() {
        return leftoverDump;
    }

    public void leftoverDump(boolean exists) {
        leftoverDump = exists;
    }

    /// Samples the memory in use, and counters that only rise. Called at each tick.
    public void sample(
            long steadyMs, long commandsSoFar, long bytesReceived, long bytesSent, long usedBytes) {
        slotCounters.tick(steadyMs);
        if (hotKeys != null) {
            hotKeys.tick(steadyMs);
        }
        commands.sample(commandsSoFar, steadyMs);
        received.sample(bytesReceived, steadyMs);
        sent.sample(bytesSent, steadyMs);
        notePeak(usedBytes);
    }

    /// Samples the bytes that replication has received and sent so far. Called at each tick.
    public void sampleReplication(long steadyMs, long bytesReceived, long bytesSent) {
        receivedOfPrimary.sample(bytesReceived, steadyMs);
        sentToReplicas.sample(bytesSent, steadyMs);
    }

    /// Updates the peak of the memory in use.
    public void notePeak(long usedBytes) {
        peakBytes = Math.max(peakBytes, usedBytes);
    }

    /// Resets what CONFIG RESETSTAT resets.
    public void reset(long usedBytes) {
        peakBytes = usedBytes;
        loop.reset();
        slotCounters.reset(SlotSet.ALL);
    }

    /// {@return 40 hexadecimal digits, different at each start}
    public String runId() {
        return runId;
    }

    /// {@return the commands that were slow, or had a large request or reply}
    public CommandLog log(CommandLog.Kind kind) {
        return Objects.requireNonNull(logs.get(kind));
    }

    /// {@return the events that kept the node from serving}
    public LatencyMonitor latency() {
        return latency;
    }

    public Stalls stalls() {
        return stalls;
    }

    /// {@return how busy the node's loop is}
    public LoopStats loop() {
        return loop;
    }

    public Promotions promotions() {
        return promotions;
    }

    public Flushes flushes() {
        return flushes;
    }

    public SlotCounters slotCounters() {
        return slotCounters;
    }

    /// {@return the latest session of HOTKEYS, which may have stopped; null if there is none}
    public @Nullable HotKeySession hotKeys() {
        return hotKeys;
    }

    public void hotKeys(@Nullable HotKeySession session) {
        hotKeys = session;
    }

    public long startMs() {
        return startMs;
    }

    public String transport() {
        return transport;
    }

    /// {@return the most memory that was used so far, in bytes}
    public long peakBytes() {
        return peakBytes;
    }

    /// {@return the machine's memory} It is read once, as in Redis.
    public long systemBytes() {
        if (systemBytes == 0) {
            systemBytes = ProcessStats.systemBytes();
        }
        return systemBytes;
    }

    public void startupBytes(long bytes) {
        startupBytes = bytes;
    }

    /// {@return the memory that the node used before it had any data, in bytes}
    public long startupBytes() {
        return startupBytes;
    }

    public double commandsPerSecond() {
        return commands.perSecond();
    }

    /// Writes how many bytes per second are exchanged now: with clients, and with the primary and replicas.
    public void writeTrafficInfo(InfoText text) {
        text.field("instantaneous_input_kbps", received.perSecond() / 1024, 2)
                .field("instantaneous_output_kbps", sent.perSecond() / 1024, 2)
                .field("instantaneous_input_repl_kbps", receivedOfPrimary.perSecond() / 1024, 2)
                .field("instantaneous_output_repl_kbps", sentToReplicas.perSecond() / 1024, 2);
    }
}
