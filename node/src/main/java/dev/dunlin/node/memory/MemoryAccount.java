// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// One node's part of the [MemoryBudget]. It reads the counters of the node's allocators whenever it is asked, so its answers are
/// current in the middle of a command too.
///
/// Without a known limit nothing is borrowed, and clients have a fixed share. If the user has chosen the size of buffer memory, they have
/// that share as far as it is free.
///
/// Thread: owned by the node's loop.
public final class MemoryAccount implements AutoCloseable {
    /// Smaller changes reach the other nodes at the next tick.
    private static final long UNREPORTED_BYTES_MAX = 1 << 20;

    private final MemoryBudget budget;
    private final boolean isKnown;
    private final boolean borrows;
    private final long clientShareBytes;
    private final LongSupplier dataBytes;
    private final List<LongSupplier> passingBytes = new ArrayList<>();
    private LongSupplier keptHeapBytes = () -> 0;
    private long reportedHeapBytes;
    private long clientBytes;
    private long reportedBytes;
    private long reportedClientBytes;

    /// @param clientShareBytes what clients may take without a known limit
    /// @param dataBytes the resident memory of the data and its garbage
    public MemoryAccount(MemoryBudget budget, long clientShareBytes, LongSupplier dataBytes) {
        this.budget = budget;
        this.isKnown = budget.isKnown();
        this.borrows = budget.lends();
        this.clientShareBytes = clientShareBytes;
        this.dataBytes = dataBytes;
    }

    /// Adds memory that becomes free again without a client's help, such as the log.
    public void count(LongSupplier bytes) {
        passingBytes.add(bytes);
    }

    /// Sets the source of what the node keeps in the Java heap between commands.
    public void countHeap(LongSupplier bytes) {
        keptHeapBytes = bytes;
    }

    /// {@return whether buffers and old values may use what is free} Then they do not count towards `maxmemory`.
    public boolean borrows() {
        return borrows;
    }

    /// Notes what the node's clients take.
    public void clientsTake(long bytes) {
        clientBytes = bytes;
    }

    /// {@return what the node's clients may take together now}
    ///
    /// @param takenBytes what they take at most
    public long clientRoomBytes(long takenBytes) {
        return isKnown ? room(takenBytes + freeBytes(takenBytes)) : clientShareBytes;
    }

    private long room(long availableBytes) {
        long bytes = Math.max(budget.rules().clientBytesMin(), availableBytes);
        return borrows ? bytes : Math.min(clientShareBytes, bytes);
    }

    /// {@return what they could take after all other users of buffers have finished}
    public long clientRoomBytesMax() {
        return isKnown ? room(budget.usableBytes() - dataBytes.getAsLong()) : clientShareBytes;
    }

    /// {@return how much of the reserve clients may take}
    public long clientExcessBytesMax() {
        return budget.rules().clientExcessBytesMax();
    }

    /// {@return by how much clients could grow before the process is in danger, as of the last tick} The budget is cautious: the heap and
    /// the JVM seldom use their whole shares. Without borrowing, clients never get those.
    public OptionalLong emergencyBytes(int nodes) {
        return borrows ? OptionalLong.of(budget.emergencyBytes() / nodes) : OptionalLong.empty();
    }

    /// {@return the memory limit of the process; 0 if it is unknown}
    public long limitBytes() {
        return budget.rules().limitBytes();
    }

    /// {@return the largest `maxmemory` that fits the limit, if so many nodes share it equally; 0 if the limit is unknown}
    public long fittingBytes(int nodes) {
        return budget.rules().fittingBytes() / nodes;
    }

    /// {@return how large the data may be until the next tick, if `maxmemory` does not fit} The limit must be known.
    ///
    /// @param usedBytes its size now
    public long dataCeilingBytes(CeilingRules ceiling, long usedBytes, int nodes) {
        BudgetRules rules = budget.rules();
        long ofOthers = budget.nodeBytes() - reportedBytes;
        long bytes =
                ceiling.next(usedBytes, budget.freeWithoutBuffersBytes(), rules.headroomBytes());
        // The other nodes may take what is free at the same time.
        bytes = Math.min(bytes, usedBytes + Math.max(0, bytes - usedBytes) / nodes);
        return Math.max(rules.fittingBytes() - ofOthers, bytes);
    }

    /// {@return whether the process has a known limit, and nothing is free within it}
    public boolean isExhausted() {
        return isKnown && freeBytes(clientBytes) < 0;
    }

    /// {@return whether the log may borrow memory now} It can go to disk instead, so it leaves a quarter of the clients' room free,
    /// without which scripts would wait for slow readers.
    public boolean canLend() {
        return borrows && freeBytes(clientBytes) > clientRoomBytesMax() / 4;
    }

    private long freeBytes(long takenBytes) {
        long bytes = ownBytes();
        if (Math.abs(bytes - reportedBytes) + Math.abs(clientBytes - reportedClientBytes)
                > UNREPORTED_BYTES_MAX) {
            report(bytes, clientBytes);
        }
        return budget.freeBytes(bytes - reportedBytes, takenBytes - reportedClientBytes);
    }

    private long ownBytes() {
        long bytes = dataBytes.getAsLong();
        for (int i = 0; i < passingBytes.size(); i++) {
            bytes += passingBytes.get(i).getAsLong();
        }
        return bytes;
    }

    private void report(long bytes, long ofClients) {
        budget.add(bytes - reportedBytes, ofClients - reportedClientBytes);
        reportedBytes = bytes;
        reportedClientBytes = ofClients;
    }

    private void reportHeap(long bytes) {
        budget.addKeptHeap(bytes - reportedHeapBytes);
        reportedHeapBytes = bytes;
    }

    public void tick() {
        if (isKnown) {
            report(ownBytes(), clientBytes);
            reportHeap(keptHeapBytes.getAsLong());
            budget.tick();
        }
    }

    /// Makes all freed buffers part of the room again. [#tick] leaves a few, because returning them takes time.
    public void returnFreed() {
        if (isKnown) {
            budget.returnFreed(0);
        }
    }

    /// Leaves the node's memory to the others. Called after the loop has ended.
    @Override
    public void close() {
        report(0, 0);
        reportHeap(0);
    }
}
