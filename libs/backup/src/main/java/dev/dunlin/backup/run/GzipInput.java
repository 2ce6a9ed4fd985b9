// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// Unpacks gzip, and tells its damage from other I/O errors.
///
/// Thread: one.
public final class GzipInput extends BlockInput {
    /// Nothing unpacks to more than this many times its size.
    public static final int RATIO_MAX = 1032;

    private static final int BUFFER_BYTES = 64 << 10;

    private final Function<String, BackupException> damaged;
    private final InputStream gzip;
    private long bytes;

    /// @param damaged makes the error for a reason
    public GzipInput(InputStream packed, Function<String, BackupException> damaged)
            throws IOException {
        this.damaged = damaged;
        try {
            gzip = new GZIPInputStream(packed, BUFFER_BYTES);
        } catch (ZipException | EOFException e) {
            throw damaged.apply(reason(e));
        }
    }

    @Override
    public int read(byte[] target, int index, int countMax) throws IOException {
        try {
            int count = gzip.read(target, index, countMax);
            bytes += Math.max(0, count);
            return count;
        } catch (ZipException | EOFException e) {
            throw damaged.apply(reason(e));
        }
    }

    private static String reason(IOException e) {
        return e instanceof EOFException
                ? "its gzip data is incomplete"
                : "its gzip data is damaged: " + e.getMessage();
    }

    /// {@return how many unpacked bytes were read}
    public long bytes() {
        return bytes;
    }

    @Override
    public void close() throws IOException {
        gzip.close();
    }
}
