// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.config.BufferShares;
import java.util.concurrent.atomic.AtomicLong;

/// The memory of a process, which all its nodes share. Each [MemoryAccount] reports what its node takes.
///
/// Thread: any.
public final class MemoryBudget {
    private static volatile MemoryBudget ofProcess =
            of(new ProcessLimit(ProcessLimit.UNKNOWN, Long.MAX_VALUE, false));

    private final BudgetRules rules;
    private final boolean lends;
    private final BufferPool pool;
    private final AtomicLong nodeBytes = new AtomicLong();
    private final AtomicLong clientBytes = new AtomicLong();

    /// The most that the pool has taken since freed memory was last given back.
    private final AtomicLong poolPeakBytes = new AtomicLong();

    private volatile long usableBytes;

    /// @param lends see [ProcessLimit#lends]
    MemoryBudget(BudgetRules rules, boolean lends, BufferPool pool) {
        this.rules = rules;
        this.lends = lends;
        this.pool = pool;
        this.usableBytes = rules.usableBytes(0);
    }

    private static MemoryBudget of(ProcessLimit limit) {
        return new MemoryBudget(
                new BudgetRules(limit.limitBytes(), HeapBudget.maxBytes()),
                limit.lends(),
                new NettyPool());
    }

    public static MemoryBudget ofProcess() {
        return ofProcess;
    }

    /// Sets the limit of [#ofProcess]. Must be called before any class of Netty is used.
    public static void limitProcess(ProcessLimit limit) {
        ofProcess = of(limit);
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

    /// {@return what no node has reported as used}
    long unreportedBytes() {
        return usableBytes - nodeBytes.get() - clientBytes.get();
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
        usableBytes = rules.usableBytes(HeapBudget.committedBytes());
        long slackBytesMax = Math.max(rules.reserveBytes() / 4, freeBytes(0, 0) / 16);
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
