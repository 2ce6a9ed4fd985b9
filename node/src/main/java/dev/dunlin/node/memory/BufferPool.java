// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

/// The allocator of buffers, as the [MemoryBudget] sees it.
interface BufferPool {
    /// {@return what the pool has allocated, in use or not}
    long allocatedBytes();

    /// Releases the idle buffers that the pool keeps for the calling thread. Each of them keeps its whole chunk allocated.
    void releaseCached();

    /// Gives the memory that the pool has freed back to the system.
    void returnFreed();
}
