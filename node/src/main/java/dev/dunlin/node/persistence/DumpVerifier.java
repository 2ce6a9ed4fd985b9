// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.node.persistence.aof.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares an RDB file with the checksum at its end, without parsing it. So it tells a damaged file from one of a newer format.
///
/// Thread: one at a time, which may wait for the disk. Memory: one block.
final class DumpVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(DumpVerifier.class);

    /// The last byte before the checksum.
    private static final byte END = (byte) 0xFF;

    private final FileChannel file;
    private final long coveredBytes;
    private final ByteBuffer block =
            ByteBuffer.allocate(AofVerifier.BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private long position;
    private long crc = Crc64.START;

    DumpVerifier(FileChannel file) throws IOException {
        this.file = file;
        this.coveredBytes = Math.max(1, file.size() - Crc64.BYTES);
    }

    /// {@return whether a dump that could not be loaded does not match its checksum}
    static boolean isDamaged(Path dump) {
        try (FileChannel file = FileChannel.open(dump)) {
            var verifier = new DumpVerifier(file);
            while (verifier.next()) {}
            return false;
        } catch (DamagedFileException e) {
            return true;
        } catch (IOException e) {
            LOG.warn("cannot verify the dump file={} reason=\"{}\"", dump, e.toString());
            return false;
        }
    }

    /// Verifies one block.
    ///
    /// @return whether there are more
    /// @throws DamagedFileException when the checksum does not match
    boolean next() throws IOException {
        int count = (int) Math.min(block.capacity(), coveredBytes - position);
        read(position, count);
        crc = Crc64.update(crc, block.array(), 0, count);
        position += count;
        if (position < coveredBytes) {
            return true;
        }
        read(position - 1, 1 + Crc64.BYTES);
        long stated = block.getLong(1);
        // With `rdbchecksum no` the checksum is zero.
        if (block.get(0) != END || (stated != 0 && stated != crc)) {
            throw new DamagedFileException("checksum mismatch between bytes 0 and " + position);
        }
        return false;
    }

    private void read(long from, int count) throws IOException {
        block.clear().limit(count);
        while (block.hasRemaining()) {
            if (file.read(block, from + block.position()) < 0) {
                throw new DamagedFileException("it ends at byte " + (from + block.position()));
            }
        }
    }
}
