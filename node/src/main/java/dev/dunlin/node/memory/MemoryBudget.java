// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.memory.CLibrary;
import dev.dunlin.node.config.BufferShares;
import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The memory of a process, which all its nodes share. Each [MemoryAccount] reports what its node takes.
///
/// Thread: any.
public final class MemoryBudget {
    private static final String LIMIT_PROPERTY = "dunlin.budgetBytes";

    /// Not created before the first node, so [#limitProcess] comes first.
    private static final class OfProcess {
        static final MemoryBudget BUDGET =
                new MemoryBudget(
                        rules(Long.getLong(LIMIT_PROPERTY, ProcessLimit.UNKNOWN)),
                        PlatformDependent::usedDirectMemory,
                        () -> CHeap.trim());
    }

    /// The C library keeps freed buffers for reuse, but the data cannot use them. Only glibc does so, and has the remedy.
    private static final class CHeap {
        private static final CLibrary.@Nullable Function TRIM = CLibrary.find("malloc_trim");

        static void trim() {
            if (TRIM != null) {
                long _ = TRIM.call(0, 0, 0);
            }
        }
    }

    private final BudgetRules rules;
    private final LongSupplier poolBytes;
    private final Runnable trim;
    private final AtomicLong nodeBytes = new AtomicLong();
    private final AtomicLong clientBytes = new AtomicLong();

    /// The most that the pool has taken since freed memory was last given back.
    private final AtomicLong poolPeakBytes = new AtomicLong();

    private volatile long usableBytes;

    /// @param poolBytes what the pool of buffers has allocated, in use or not
    /// @param trim gives the memory that the pool has freed back to the system
    MemoryBudget(BudgetRules rules, LongSupplier poolBytes, Runnable trim) {
        this.rules = rules;
        this.poolBytes = poolBytes;
        this.trim = trim;
        this.usableBytes = rules.usableBytes(0);
    }

    public static MemoryBudget ofProcess() {
        return OfProcess.BUDGET;
    }

    private static BudgetRules rules(long limitBytes) {
        return new BudgetRules(limitBytes, HeapBudget.maxBytes());
    }

    /// Lets buffers borrow from a known limit. Must be called before any class of Netty is used.
    public static void limitProcess(ProcessLimit limit) {
        if (limit.limitBytes() != ProcessLimit.UNKNOWN) {
            System.setProperty(LIMIT_PROPERTY, Long.toString(limit.limitBytes()));
            System.setProperty("io.netty.maxDirectMemory", Long.toString(limit.limitBytes()));
        }
    }

    /// Derives the fixed limits from a known limit. Must be called before the first node starts.
    ///
    /// @param maxMemoryBytes `maxmemory` of all nodes together
    public static void fixShares(ProcessLimit limit, long maxMemoryBytes) {
        if (limit.limitBytes() != ProcessLimit.UNKNOWN) {
            BudgetRules rules = rules(limit.limitBytes());
            new BufferShares(
                            Math.min(limit.directBytes(), rules.shareBytes(maxMemoryBytes)),
                            rules.requestBytes(maxMemoryBytes))
                    .applyToProcess();
        }
    }

    /// {@return whether the process has a known limit, from which buffers borrow}
    public boolean isKnown() {
        return rules.limitBytes() != ProcessLimit.UNKNOWN;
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
        long pool = poolBytes.getAsLong();
        if (pool > poolPeakBytes.get()) {
            poolPeakBytes.accumulateAndGet(pool, Math::max);
        }
        return usableBytes
                - (nodeBytes.get() + moreNodeBytes)
                - Math.max(poolPeakBytes.get(), clientBytes.get() + moreClientBytes);
    }

    /// Measures the heap, and gives freed buffers back to the system if they would matter.
    void tick() {
        usableBytes = rules.usableBytes(HeapBudget.committedBytes());
        long pool = poolBytes.getAsLong();
        long freedBytes = poolPeakBytes.get() - pool;
        if (freedBytes > Math.max(rules.reserveBytes() / 4, freeBytes(0, 0) / 4)) {
            poolPeakBytes.set(pool);
            trim.run();
        }
    }
}
