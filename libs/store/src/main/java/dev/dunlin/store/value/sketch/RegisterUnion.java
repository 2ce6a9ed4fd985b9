// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.ScratchRegion;

/// The union of some HyperLogLogs, as [DenseRegisters] outside the keyspace.
///
/// Thread: owned by the node's loop.
final class RegisterUnion implements AutoCloseable {
    private final ScratchRegion region = new ScratchRegion(1 << 20);
    private final DenseMaximum dense = new DenseMaximum();

    /// Whether `dense` has registers that the region has not.
    private boolean hasDense;

    /// Whether the region has registers.
    private boolean written;

    /// Begins an empty union.
    void start() {
        hasDense = false;
        written = false;
    }

    void addDense(long registers) {
        if (hasDense) {
            dense.add(registers);
        } else {
            dense.start(registers);
            hasDense = true;
        }
    }

    /// {@return whether the runs of the string add up to all registers}
    boolean addSparse(long value, int bytes) {
        return SparseRegisters.mergeInto(zerosAtFirst(), value, bytes);
    }

    /// {@return the address of the union's registers}
    long registers() {
        if (hasDense) {
            if (written) {
                dense.add(address());
            }
            Memory.putLong(address() - Long.BYTES, 0);
            dense.write(address());
            hasDense = false;
            written = true;
        }
        return zerosAtFirst();
    }

    private long zerosAtFirst() {
        if (!written) {
            Memory.fill(address() - Long.BYTES, Long.BYTES + DenseRegisters.BYTES, (byte) 0);
            written = true;
        }
        return address();
    }

    /// A word of zeros stands in for the header, which [DenseRegisters] reads into.
    private long address() {
        return region.address() + Long.BYTES;
    }

    @Override
    public void close() {
        region.close();
    }
}
