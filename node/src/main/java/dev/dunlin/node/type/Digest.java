// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/// A fingerprint for DEBUG DIGEST. The method is that of Redis, so both have the same one for the
/// same data. The order of calls matters for `mix`, and does not for `xor`.
///
/// Thread: owned by the node's loop.
public final class Digest {
    // The numbers of the types in Redis.
    static final int STRING = 0;
    static final int LIST = 1;
    static final int SET = 2;
    static final int SORTED_SET = 3;
    static final int HASH = 4;
    static final int MODULE = 5;
    static final int STREAM = 6;
    static final int ARRAY = 7;

    private static final int SLICE_BYTES = 64 * 1024;

    private final MessageDigest sha1;
    private byte[] state = new byte[20];

    public Digest(MessageDigest sha1) {
        this.sha1 = sha1;
    }

    /// {@return an empty digest for a part, to be added with [#xor(Digest)]}
    public Digest part() {
        return new Digest(sha1);
    }

    public Digest mix(int number) {
        return mix(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    Digest mix(String text) {
        return mix(text.getBytes(US_ASCII));
    }

    Digest mix(byte[] bytes) {
        xor(bytes);
        state = sha1.digest(state);
        return this;
    }

    public Digest mix(long address, int bytes) {
        xor(address, bytes);
        state = sha1.digest(state);
        return this;
    }

    public void xor(Digest part) {
        xor(part.state);
    }

    public void xor(byte[] bytes) {
        combine(sha1.digest(bytes));
    }

    /// The bytes may be more than the Java heap holds.
    void xor(long address, int bytes) {
        byte[] slice = new byte[Math.min(bytes, SLICE_BYTES)];
        for (long at = 0; at < bytes; at += slice.length) {
            int length = (int) Math.min(slice.length, bytes - at);
            Memory.copyOut(address + at, slice, 0, length);
            sha1.update(slice, 0, length);
        }
        combine(sha1.digest());
    }

    private void combine(byte[] hash) {
        for (int i = 0; i < state.length; i++) {
            state[i] ^= hash[i];
        }
    }

    public String hex() {
        return HexFormat.of().formatHex(state);
    }
}
