// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.resp;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/// Buffered streams that take their lock only to fill or empty the buffer. Those of the JDK take it for each byte of a RESP header.
///
/// Thread: one for each stream.
@SuppressWarnings({"UnsynchronizedOverridesSynchronized", "InputStreamSlowMultibyteRead"})
final class UnlockedStreams {
    private static final int BUFFER_BYTES = 64 << 10;

    private UnlockedStreams() {}

    static InputStream buffered(InputStream source) {
        return new BufferedInputStream(source, BUFFER_BYTES) {
            @Override
            public int read() throws IOException {
                return pos < count ? Byte.toUnsignedInt(buf[pos++]) : super.read();
            }

            @Override
            public byte[] readNBytes(int length) throws IOException {
                if (length > count - pos) {
                    return super.readNBytes(length);
                }
                pos += length;
                return Arrays.copyOfRange(buf, pos - length, pos);
            }
        };
    }

    static OutputStream buffered(OutputStream target) {
        return new BufferedOutputStream(target, BUFFER_BYTES) {
            @Override
            public void write(byte[] bytes) throws IOException {
                if (bytes.length > buf.length - count) {
                    super.write(bytes);
                } else {
                    System.arraycopy(bytes, 0, buf, count, bytes.length);
                    count += bytes.length;
                }
            }
        };
    }
}
