// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import dev.dunlin.node.config.BufferShares;

/// The real budget of a node of 256 MiB, over a process whose sizes a simulation sets.
public final class SimulatedMemory implements BufferPool {
    private static final long HEAP_BYTES = 64L << 20;
    private static final BudgetRules RULES = new BudgetRules(256L << 20, HEAP_BYTES);

    /// The room of an empty node.
    public static final long ROOM_BYTES_MAX = RULES.usableBytes(0);

    /// What the JVM and its heap can leave unused of their shares.
    public static final long UNUSED_BYTES_MAX = 72L << 20;

    public final MemoryAccount account;
    private final long unusedBytes;
    private final double fragmentation;

    public long dataBytes;
    public long logBytes;

    /// What the clients took when the simulation last looked. The pool and the resident memory follow that.
    public long clientBytes;

    /// @param fragmentation the share by which the pool is larger than its content
    public SimulatedMemory(long roomBytes, long unusedBytes, double fragmentation) {
        this.unusedBytes = unusedBytes;
        this.fragmentation = fragmentation;
        dataBytes = ROOM_BYTES_MAX - roomBytes;
        var budget = new MemoryBudget(RULES, true, this, () -> HEAP_BYTES, this::residentBytes);
        account = new MemoryAccount(budget, 0, () -> dataBytes);
        account.count(() -> logBytes);
        account.tick();
    }

    /// {@return the fixed limits of a node whose `maxmemory` leaves this room}
    public static BufferShares shares(long roomBytes) {
        long maxMemoryBytes = ROOM_BYTES_MAX - roomBytes;
        return new BufferShares(
                RULES.shareBytes(maxMemoryBytes), RULES.requestBytes(maxMemoryBytes));
    }

    private long residentBytes() {
        return RULES.limitBytes() - freeBytes();
    }

    /// {@return what is really left below the limit}
    public long freeBytes() {
        return freeWithoutClientsBytes() - allocatedBytes();
    }

    public long freeWithoutClientsBytes() {
        return RULES.reserveBytes() + unusedBytes + ROOM_BYTES_MAX - dataBytes - logBytes;
    }

    @Override
    public long allocatedBytes() {
        return clientBytes + (long) (fragmentation * clientBytes);
    }

    @Override
    public void releaseCached() {}

    @Override
    public void returnFreed() {}
}
