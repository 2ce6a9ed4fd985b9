// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Arrays;

/// A string of a file that is read piece by piece, because it may be longer than the Java heap.
///
/// Thread: one reader.
public final class LongString implements RdbValue {
    /// Shorter strings are read in one piece.
    static final int BYTES_MIN = Blob.LONG_BYTES;

    private static final int PIECE_BYTES = 64 << 10;

    /// How far back a reference of LZF can point, and how much it can repeat.
    private static final int WINDOW_BYTES = 8192;

    private static final int MATCH_BYTES_MAX = 264;

    private static final long NOT_COMPRESSED = -1;

    private final RdbInput input;
    private final int bytes;

    /// Where the compressed bytes end in the file.
    private final long endOffset;

    private int position;
    private byte[] previous = {};

    private LongString(RdbInput input, int bytes, long endOffset) {
        this.input = input;
        this.bytes = bytes;
        this.endOffset = endOffset;
    }

    static LongString plain(RdbInput input, int bytes) throws RdbFormatException {
        input.expect(bytes);
        return new LongString(input, bytes, NOT_COMPRESSED);
    }

    static LongString compressed(RdbInput input, int packedBytes, int bytes)
            throws RdbFormatException {
        input.expect(packedBytes);
        return new LongString(input, bytes, input.offset() + packedBytes);
    }

    @Override
    public RdbType type() {
        return RdbType.STRING;
    }

    /// {@return the length of the whole string}
    public int bytes() {
        return bytes;
    }

    /// {@return where in the string the next piece begins}
    public int position() {
        return position;
    }

    public boolean hasNext() {
        return position < bytes;
    }

    /// {@return the next piece, which the caller must not change}
    public byte[] next() throws IOException {
        int wanted = Math.min(PIECE_BYTES, bytes - position);
        previous = endOffset == NOT_COMPRESSED ? input.readBytes(wanted) : decompress(wanted);
        position += previous.length;
        return previous;
    }

    /// Appends all remaining pieces.
    void appendTo(ByteBuf out) throws IOException {
        while (hasNext()) {
            out.writeBytes(next());
        }
    }

    /// {@return `wanted` bytes and the rest of the last token; [Lzf] has the format}
    private byte[] decompress(int wanted) throws IOException {
        int kept = Math.min(WINDOW_BYTES, previous.length);
        byte[] out =
                Arrays.copyOfRange(
                        previous,
                        previous.length - kept,
                        previous.length + wanted + MATCH_BYTES_MAX);
        int at = kept;
        while (at < kept + wanted) {
            int token = input.readByte();
            if (token < 32) {
                for (int i = 0; i <= token; i++) {
                    out[at++] = (byte) input.readByte();
                }
                continue;
            }
            int length = 2 + (token >> 5) + (token >> 5 == 7 ? input.readByte() : 0);
            int from = at - 1 - (((token & 31) << 8) | input.readByte());
            if (from < 0) {
                throw input.corrupt("compressed string: reference before its start");
            }
            for (int i = 0; i < length; i++) {
                out[at++] = out[from++];
            }
        }
        int left = bytes - position - (at - kept);
        if (left < 0 || Long.signum(left) != Long.signum(endOffset - input.offset())) {
            throw input.corrupt("compressed string: not " + bytes + " bytes");
        }
        return Arrays.copyOfRange(out, kept, at);
    }

    @Override
    public void drain() throws IOException {
        while (hasNext()) {
            next();
        }
    }
}
