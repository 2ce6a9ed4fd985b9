// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

/// Builds a string piece by piece. Its memory counts as the script's before it is taken.
///
/// Thread: owned by the thread that runs the script.
public final class LuaBuffer {
    private static final int FIRST_BYTES = 64;

    private final LuaState state;
    private byte[] bytes;
    private int size;

    public LuaBuffer(LuaState state) {
        this(state, FIRST_BYTES);
    }

    /// @param expectedBytes how long the string will probably be
    public LuaBuffer(LuaState state, long expectedBytes) {
        this.state = state;
        this.bytes = state.newBytes(expectedBytes);
    }

    public int size() {
        return size;
    }

    /// Appends the lowest 8 bits of `value`.
    public void write(int value) {
        if (size == bytes.length) {
            grow(1);
        }
        bytes[size++] = (byte) value;
    }

    public void write(LuaString text) {
        write(text.bytes(), 0, text.length());
    }

    /// Appends the bytes from `start` to before `end`.
    public void write(byte[] source, int start, int end) {
        int length = end - start;
        if (length > bytes.length - size) {
            grow(length);
        }
        System.arraycopy(source, start, bytes, size, length);
        size += length;
    }

    private void grow(int more) {
        long needed = (long) size + more;
        long roomy = Math.min(LuaState.BYTES_MAX, FIRST_BYTES + needed + size / 2);
        byte[] larger = state.newBytes(Math.max(needed, roomy));
        System.arraycopy(bytes, 0, larger, 0, size);
        bytes = larger;
    }

    /// {@return everything that was written}
    public LuaString result() {
        // A full array is never written to again, so it need not be copied.
        return size == bytes.length ? LuaString.wrap(bytes) : LuaString.copy(state, bytes, 0, size);
    }
}
