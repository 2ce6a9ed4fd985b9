// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// A stream that only has to say how it reads many bytes.
public abstract class BlockInput extends InputStream {
    /// Sees the bytes that pass.
    @FunctionalInterface
    public interface Tap {
        void accept(byte[] bytes, int index, int count) throws IOException;
    }

    /// {@return a stream that shows `tap` all that is read from `source`, and closes that}
    public static InputStream tapped(InputStream source, Tap tap) {
        return new BlockInput() {
            @Override
            public int read(byte[] target, int index, int countMax) throws IOException {
                Parallel.giveWay();
                int count = source.read(target, index, countMax);
                if (count > 0) {
                    tap.accept(target, index, count);
                }
                return count;
            }

            @Override
            public void close() throws IOException {
                source.close();
            }
        };
    }

    /// {@return the bytes of a file from one position up to another} The file stays open.
    public static InputStream of(FileChannel file, long from, long to) {
        return new BlockInput() {
            private long position = from;

            @Override
            public int read(byte[] target, int index, int countMax) throws IOException {
                if (position == to) {
                    return -1;
                }
                int count =
                        file.read(
                                ByteBuffer.wrap(
                                        target, index, (int) Math.min(countMax, to - position)),
                                position);
                position += Math.max(0, count);
                return count;
            }
        };
    }

    @Override
    public abstract int read(byte[] target, int index, int countMax) throws IOException;

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }
}
