// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.Arena;

/// Bytes for a function of the C library. A zero follows them, so they are a C string too.
///
/// Thread: the one that made them.
public final class CBytes implements AutoCloseable {
    private final Arena arena = Arena.ofConfined();
    private final long address;

    public CBytes(byte[] bytes) {
        address = arena.allocate(bytes.length + 1L, Long.BYTES).address();
        Memory.copyIn(bytes, 0, address, bytes.length);
    }

    public CBytes(String text) {
        this(text.getBytes(UTF_8));
    }

    /// {@return where they are until they are closed}
    public long address() {
        return address;
    }

    @Override
    public void close() {
        arena.close();
    }
}
