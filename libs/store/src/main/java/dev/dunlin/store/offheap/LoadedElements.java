// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ElementRun;
import java.util.ArrayList;
import java.util.List;

/// A cursor over the elements of a slice from a file or a payload, which shows them in native memory. They are valid until it is closed.
///
/// Thread: the allocator's.
public final class LoadedElements implements AutoCloseable {
    private final ElementRun run;
    private final Allocator allocator;
    private final NativeCopy copy;
    private final List<NativeCopy> longCopies = new ArrayList<>();
    private final long end;
    private long next;
    private int nextLong;
    private int bytes;

    public LoadedElements(Allocator allocator, ElementRun run) {
        this.run = run;
        this.allocator = allocator;
        this.copy = new NativeCopy(allocator, run.packed(), run.bytes());
        this.next = copy.address();
        this.end = next + run.bytes();
    }

    public ElementRun run() {
        return run;
    }

    /// Goes back before the first element.
    public LoadedElements rewind() {
        next = copy.address();
        nextLong = 0;
        return this;
    }

    public boolean hasNext() {
        return next < end;
    }

    /// Moves to the next element, which must exist.
    ///
    /// @return its address
    public long next() {
        bytes = Memory.getInt(next);
        long address = next + ElementRun.HEADER_BYTES;
        next = address + Math.max(0, bytes);
        return bytes == ElementRun.LONG ? show(run.longStrings().get(nextLong++)) : address;
    }

    private long show(Blob string) {
        bytes = string.bytes();
        if (string.isNative()) {
            return string.address();
        }
        longCopies.add(new NativeCopy(allocator, string.array()));
        return longCopies.getLast().address();
    }

    /// {@return the length of the element that [#next] has returned}
    public int bytes() {
        return bytes;
    }

    /// Moves to the next element, which must be a number.
    public long nextNumber() {
        return Memory.getLong(next());
    }

    @Override
    public void close() {
        copy.close();
        longCopies.forEach(NativeCopy::close);
    }
}
