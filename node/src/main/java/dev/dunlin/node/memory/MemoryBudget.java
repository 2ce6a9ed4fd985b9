// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.observe.ProcessStats;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The memory of a process, which all its nodes share. Each [MemoryAccount] reports what its node takes.
///
/// Thread: any.
public final class MemoryBudget {
    private static volatile MemoryBudget ofProcess =
            of(new ProcessLimit(ProcessLimit.UNKNOWN, ProcessLimit.UNKNOWN, Long.MAX_VALUE, false));

    private final boolean lends;
    private final BufferPool pool;
    private final LongSupplier committedHeapBytes;
    private final LongSupplier residentBytes;
    private final AtomicLong keptHeapBytes = new AtomicLong();
    private final AtomicLong nodeBytes = new AtomicLong();
    private final AtomicLong clientBytes = new AtomicLong();

    /// The most that the pool has taken since freed memory was last given back.
    private final AtomicLong poolPeakBytes = new AtomicLong();

    private volatile BudgetRules rules;
    private volatile long socketBytes;
    private volatile long usableBytes;
    private volatile long emergencyBytes;

    /// The size of the heap as far as it counts. Growth that the JVM has not touched yet must not disconnect clients, so it counts as
    /// they release memory.
    private volatile long heapBytes;

    /// The size that the heap could reach by the resident memory of the last tick.
    private volatile long heapBytesReachable = Long.MAX_VALUE;

    /// @param lends see [ProcessLimit#lends]
    /// @param residentBytes of the process, without files
    MemoryBudget(
            BudgetRules rules,
            boolean lends,
            BufferPool pool,
            LongSupplier committedHeapBytes,
            LongSupplier residentBytes) {
        this.committedHeapBytes = committedHeapBytes;
        this.residentBytes = residentBytes;
        this.rules = rules;
        this.lends = lends;
        this.pool = pool;
        this.usableBytes = rules.usableBytes(0);
    }

    private static MemoryBudget of(ProcessLimit limit) {
        return new MemoryBudget(
                new BudgetRules(limit.limitBytes(), HeapBudget.maxBytes()),
                limit.lends(),
                new NettyPool(),
                HeapBudget::committedBytes,
                ProcessStats::anonymousBytes);
    }

    public static MemoryBudget ofProcess() {
        return ofProcess;
    }

    /// Sets the limit of [#ofProcess]. Must be called before any class of Netty is used.
    public static void limitProcess(ProcessLimit limit) {
        ofProcess = of(limit);
        if (ofProcess.isKnown()) {
            HeapBudget.limitUse(ofProcess::heapUseBytesMax);
        }
        if (limit.lends()) {
            System.setProperty("io.netty.maxDirectMemory", Long.toString(limit.limitBytes()));
        }
    }

    /// Derives the fixed limits from a known limit. Must be called before the first node starts.
    ///
    /// @param maxMemoryBytes `maxmemory` of all nodes together
    public static void fixShares(ProcessLimit limit, long maxMemoryBytes) {
        if (limit.lends()) {
            BudgetRules rules = ofProcess.rules;
            new BufferShares(
                            Math.min(limit.directBytes(), rules.shareBytes(maxMemoryBytes)),
                            rules.requestBytes(maxMemoryBytes))
                    .applyToProcess();
        }
    }

    /// See [BudgetRules#socketBytesMax].
    public OptionalInt socketBytesMax(int connections) {
        return isKnown() ? rules.socketBytesMax(connections) : OptionalInt.empty();
    }

    /// See [BudgetRules#tlsConnectionsMax].
    public long tlsConnectionsMax() {
        return isKnown() ? rules.tlsConnectionsMax() : Long.MAX_VALUE;
    }

    /// {@return whether the process can really grow by so much, and still has its headroom}
    public boolean canGrowBy(long bytes) {
        return !isKnown() || reallyFreeBytes() - bytes >= rules.headroomBytes();
    }

    /// {@return what the limit leaves beside the resident memory and the socket buffers}
    private long reallyFreeBytes() {
        return rules.limitBytes() - residentBytes.getAsLong() - socketBytes;
    }

    /// {@return what the limit would really leave without any buffers of clients}
    long freeWithoutBuffersBytes() {
        return reallyFreeBytes() + socketBytes + bufferBytes();
    }

    private long bufferBytes() {
        return Math.max(Math.max(pool.allocatedBytes(), poolPeakBytes.get()), clientBytes.get());
    }

    /// {@return how much of the heap may be in use now}
    long heapUseBytesMax() {
        return rules.heapUseBytesMax(
                Math.min(heapBytesAllowed(), heapBytesReachable), keptHeapBytes.get());
    }

    private long heapBytesAllowed() {
        return rules.heapBytesAllowed(
                nodeBytes.get()
                        + rules.socketExcessBytes(socketBytes)
                        + Math.max(rules.clientBytesMin(), bufferBytes()));
    }

    void socketsTake(long bytes) {
        socketBytes = bytes;
    }

    /// The heap and the fixed limits keep their sizes.
    void resize(long limitBytes) {
        rules = new BudgetRules(limitBytes, rules.heapBytesMax());
    }

    void addKeptHeap(long moreBytes) {
        keptHeapBytes.addAndGet(moreBytes);
    }

    long nodeBytes() {
        return nodeBytes.get();
    }

    boolean isKnown() {
        return rules.limitBytes() != ProcessLimit.UNKNOWN;
    }

    /// See [ProcessLimit#lends].
    boolean lends() {
        return lends;
    }

    BudgetRules rules() {
        return rules;
    }

    void add(long moreNodeBytes, long moreClientBytes) {
        nodeBytes.addAndGet(moreNodeBytes);
        clientBytes.addAndGet(moreClientBytes);
    }

    long usableBytes() {
        return usableBytes;
    }

    /// See [BudgetRules#emergencyBytes]; as of the last tick.
    long emergencyBytes() {
        return emergencyBytes;
    }

    /// {@return what no node uses; negative when the reserve is in use} Free space inside the pool counts as used.
    ///
    /// @param moreNodeBytes what the asking node has not reported yet
    /// @param moreClientBytes the same for its clients
    long freeBytes(long moreNodeBytes, long moreClientBytes) {
        long poolBytes = pool.allocatedBytes();
        if (poolBytes > poolPeakBytes.get()) {
            poolPeakBytes.accumulateAndGet(poolBytes, Math::max);
        }
        return usableBytes
                - (nodeBytes.get() + moreNodeBytes)
                - Math.max(poolPeakBytes.get(), clientBytes.get() + moreClientBytes);
    }

    /// Measures the heap, and gives freed buffers back to the system if they would matter.
    void tick() {
        long committedBytes = committedHeapBytes.getAsLong();
        heapBytes = Math.min(committedBytes, Math.max(heapBytes, heapBytesAllowed()));
        long reallyFreeBytes = reallyFreeBytes();
        heapBytesReachable = committedBytes + reallyFreeBytes - rules.headroomBytes() / 2;
        emergencyBytes = rules.emergencyBytes(reallyFreeBytes);
        usableBytes = rules.usableBytes(heapBytes) - rules.socketExcessBytes(socketBytes);
        returnFreed(Math.max(rules.reserveBytes() / 4, freeBytes(0, 0) / 16));
    }

    /// Gives freed buffers back to the system, if they are more than `slackBytesMax`.
    void returnFreed(long slackBytesMax) {
        if (pool.allocatedBytes() - clientBytes.get() > slackBytesMax) {
            pool.releaseCached();
        }
        long poolBytes = pool.allocatedBytes();
        if (poolPeakBytes.get() - poolBytes > slackBytesMax) {
            poolPeakBytes.set(poolBytes);
            pool.returnFreed();
        }
    }
}
