// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import static dev.dunlin.formats.aof.AofChecksum.LINE_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Compares one file of an append-only file with its checksum lines ([AofChecksum]), and with the size and checksum in the manifest.
///
/// It finds the lines without parsing commands, so a damaged length cannot hide them. A value may contain bytes that look like such a
/// line. So a line that does not match counts as damage only if no later line matches. The same holds for a line that is not
/// at its position, because bytes were added or removed, if the commands around it show that it is no part of a value. Bytes after the last
/// line are not verified.
///
/// Thread: one at a time, which may wait for the disk. Memory: one block, or one command.
public final class AofVerifier {
    public static final int BLOCK_BYTES = 256 << 10;

    private static final long NONE = -1;

    /// After a start, Redis logs this before its first write.
    private static final Pattern REDIS_START =
            Pattern.compile(
                    "(#TS:\\d+\r\n)?(\\*1\r\n\\$5\r\nMULTI\r\n)?\\*2\r\n\\$6\r\nSELECT\r\n");

    private final FileChannel file;
    private final long fileBytes;
    private final AofChecksum checksum = new AofChecksum();
    private final byte[] block;

    /// Null when there is none, or when it has been compared.
    private @Nullable FileSum expected;

    /// The end of the last line that matched, and of the first one after it that did not.
    private long intactBytes;

    private long mismatchAt = NONE;

    /// The end of the last line, even if an edit has moved it.
    private long lastLineEnd;

    private boolean endsWithLine;

    /// @param fileBytes how much of the file to read
    /// @param expected what the file must begin with, if that is known
    public AofVerifier(FileChannel file, long fileBytes, @Nullable FileSum expected) {
        this.file = file;
        this.fileBytes = fileBytes;
        this.expected = expected;
        this.block = new byte[(int) Math.min(BLOCK_BYTES, fileBytes)];
    }

    /// Verifies a whole file. Does not change the position of the channel.
    ///
    /// @return the checksum of all its bytes, with which it can be continued
    /// @throws AofFormatException when it is damaged; the bytes before the exception's offset are intact
    public static AofChecksum verify(FileChannel file, @Nullable FileSum expected)
            throws IOException {
        var verifier = new AofVerifier(file, file.size(), expected);
        while (verifier.next()) {}
        return verifier.checksum;
    }

    /// {@return the checksum of all bytes so far}
    public AofChecksum checksum() {
        return checksum;
    }

    /// {@return whether any checksum has matched} Then a Dunlin node has written or loaded the file.
    public boolean hasMatched() {
        return intactBytes > 0;
    }

    /// {@return the end of the file if Redis has appended it, as after a rollback} Call this after the last block.
    public ByteRange appendedByRedis() throws IOException {
        long start = Math.max(intactBytes, lastLineEnd);
        String head = new String(block, 0, read(start), ISO_8859_1);
        return REDIS_START.matcher(head).lookingAt()
                ? new ByteRange(start, fileBytes)
                : ByteRange.NONE;
    }

    /// Verifies one block.
    ///
    /// @return whether there are more
    /// @throws AofFormatException as [#verify] does
    public boolean next() throws IOException {
        long start = checksum.bytes();
        int count = read(start);
        boolean last = start + count == fileBytes;
        // A line that begins after this is not complete, and is read again with the next block.
        int searched = Math.max(0, count - LINE_BYTES + 1);
        ByteBuf view = Unpooled.wrappedBuffer(block);
        for (int at = view.indexOf(0, searched, (byte) '#');
                at >= 0;
                at = view.indexOf(at + 1, searched, (byte) '#')) {
            if (AofChecksum.isLine(block, at)) {
                lastLineEnd = start + at + LINE_BYTES;
                endsWithLine = lastLineEnd == fileBytes && block[at + LINE_BYTES - 1] == '\n';
            }
            long stated = AofChecksum.stated(block, at, start + at);
            if (stated != AofChecksum.NO_LINE) {
                addUpTo(start, start + at);
                compare((int) stated, start + at + LINE_BYTES);
            }
        }
        addUpTo(start, start + (last ? count : searched));
        if (last) {
            finish();
        }
        return !last;
    }

    private int read(long start) throws IOException {
        var target = ByteBuffer.wrap(block, 0, (int) Math.min(block.length, fileBytes - start));
        while (target.hasRemaining()) {
            if (file.read(target, start + target.position()) < 0) {
                throw endsEarly(start + target.position(), fileBytes);
            }
        }
        return target.position();
    }

    private void addUpTo(long start, long end) throws AofFormatException {
        FileSum wanted = expected;
        if (wanted != null && wanted.bytes() <= end) {
            expected = null;
            addUpTo(start, wanted.bytes());
            compare(wanted.crc32c(), wanted.bytes());
            requireMatch();
        }
        checksum.update(block, (int) (checksum.bytes() - start), (int) (end - checksum.bytes()));
    }

    private void compare(int stated, long end) {
        if (stated == checksum.sum().crc32c()) {
            intactBytes = end;
            mismatchAt = NONE;
        } else if (mismatchAt == NONE) {
            mismatchAt = end;
        }
    }

    private void finish() throws IOException {
        if (expected != null) {
            throw endsEarly(fileBytes, expected.bytes());
        }
        if (mismatchAt == NONE && lastLineEnd > intactBytes) {
            findMovedLine();
        }
        requireMatch();
    }

    private void findMovedLine() throws IOException {
        var reader =
                AofReader.splittingTransactions(
                        file,
                        intactBytes,
                        fileBytes,
                        (offset, text) -> {
                            if (mismatchAt == NONE && AofChecksum.isLine(text)) {
                                mismatchAt = offset + text.length() + 1;
                            }
                            return mismatchAt == NONE;
                        });
        try {
            reader.skipAll();
        } catch (AofFormatException _) {
            // This is an RDB file, which has no lines, or damage that reading the commands reports.
            return;
        }
        // A value that has lost bytes swallows the lines after it, and looks like an interrupted
        // write. But such a write does not end with a line.
        if (reader.isCutOff() && endsWithLine) {
            mismatchAt = fileBytes;
        }
    }

    private void requireMatch() throws AofFormatException {
        if (mismatchAt != NONE) {
            throw new AofFormatException(
                    intactBytes,
                    "checksum mismatch between bytes " + intactBytes + " and " + mismatchAt);
        }
    }

    private AofFormatException endsEarly(long bytes, long wantedBytes) {
        return new AofFormatException(
                intactBytes, "it ends at byte " + bytes + ", but had " + wantedBytes + " bytes");
    }
}
