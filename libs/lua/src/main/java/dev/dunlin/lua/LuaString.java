// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A string of Lua: any bytes, which never change.
///
/// A string whose length a script chooses can only be made with its [LuaState], which counts the memory first: here, or in a [LuaBuffer].
/// The way back to a Java string, [#toString], is limited in length, so that error texts and names need no counting.
public final class LuaString implements Comparable<LuaString> {
    public static final LuaString EMPTY = new LuaString(new byte[0]);

    /// What a string takes besides its bytes.
    static final int OBJECT_BYTES = 48;

    private static final int SHOWN_BYTES_MAX = 4096;

    private final byte[] bytes;

    /// 0 until it is needed.
    private int hash;

    private LuaString(byte[] bytes) {
        this.bytes = bytes;
    }

    /// {@return a string of these bytes, which must not be changed afterwards}
    static LuaString wrap(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new LuaString(bytes);
    }

    /// {@return a string of this length, whose bytes `fill` writes}
    public static LuaString create(LuaState state, long length, Consumer<byte[]> fill) {
        byte[] bytes = state.newBytes(length);
        fill.accept(bytes);
        return wrap(bytes);
    }

    /// {@return a string of the bytes from `start` to before `end`}
    public static LuaString copy(LuaState state, byte[] source, int start, int end) {
        byte[] bytes = state.newBytes(end - start);
        System.arraycopy(source, start, bytes, 0, bytes.length);
        return wrap(bytes);
    }

    /// {@return a string with one byte for each char of `text`} It is not counted, so it is for constants and short texts.
    public static LuaString of(String text) {
        return wrap(text.getBytes(ISO_8859_1));
    }

    /// {@return the bytes themselves; they must not be changed}
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return bytes.length;
    }

    /// {@return the bytes from `start` to before `end`}
    public LuaString part(LuaState state, int start, int end) {
        return start == 0 && end == bytes.length ? this : copy(state, bytes, start, end);
    }

    /// The same function as in the Lua of Redis, because the order in which `pairs` visits a table follows from it. Unlike Lua 5.1
    /// it takes all bytes of a long string too.
    @Override
    public int hashCode() {
        int h = hash;
        if (h == 0) {
            h = bytes.length;
            for (int i = bytes.length - 1; i >= 0; i--) {
                h ^= (h << 5) + (h >>> 2) + (bytes[i] & 0xFF);
            }
            hash = h;
        }
        return h;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof LuaString that && Arrays.equals(bytes, that.bytes));
    }

    @Override
    public int compareTo(LuaString other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    /// {@return the text with one char for each byte; beyond `bytesMax` it is cut and ends with three dots}
    public String abbreviated(int bytesMax) {
        return bytes.length <= bytesMax
                ? new String(bytes, ISO_8859_1)
                : new String(bytes, 0, bytesMax, ISO_8859_1) + "...";
    }

    /// {@return the text for messages and names, cut after 4 KiB}
    @Override
    public String toString() {
        return abbreviated(SHOWN_BYTES_MAX);
    }
}
