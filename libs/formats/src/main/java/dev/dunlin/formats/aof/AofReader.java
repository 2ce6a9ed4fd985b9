// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;

/// Reads a file of commands, block by block.
///
/// ```
/// #TS:1669000000\r\n | *3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n | *1\r\n$5\r\nMULTI\r\n ... *1\r\n$4\r\nEXEC\r\n
/// ```
///
/// A file can be wrong in two ways. *Cut off*: it ends within a command, an annotation or a transaction, as after an
/// interrupted write. [#validBytes] then tells how much of it is complete. *Damaged*: anything else, for which there is
/// an [AofFormatException].
///
/// No memory is reserved for a length that is greater than the file. Memory holds one block, or one command or transaction if
/// that is longer, up to [#HELD_BYTES_MAX]. With [#splittingTransactions], a transaction may have any length.
///
/// Thread: one that may wait for the disk.
public final class AofReader {
    /// A block ends when it has reached this size.
    public static final int BLOCK_BYTES = 64 << 10;

    /// Longest command or transaction.
    static final int HELD_BYTES_MAX = 1 << 30;

    /// A transaction may be split when it is longer than so many blocks.
    private static final int WHOLE_BLOCKS_MAX = 8;

    /// At most this part of a long command is read beyond its end.
    private static final int READ_AHEAD_PART = 8;

    /// Longest annotation, its line end included.
    private static final int ANNOTATION_BYTES_MAX = 1024;

    private static final int NUMBER_LINE_BYTES_MAX = 24;
    private static final int INCOMPLETE = -1;
    private static final int ZERO_BLOCK_BYTES = 4096;

    /// Receives the annotations.
    @FunctionalInterface
    public interface Annotations {
        /// A line that begins with `#`.
        ///
        /// @param offset where it begins in the file
        /// @param text without its line end
        /// @return false to stop reading here
        boolean onAnnotation(long offset, String text) throws IOException;
    }

    /// Opens the file once more, without disturbing the first input. The result is not closed.
    @FunctionalInterface
    interface FileAt {
        ReadableByteChannel from(long offset);
    }

    private final ReadableByteChannel input;
    private final long fileBytes;
    private final Annotations annotations;
    private final int blockBytes;

    /// What was read ahead.
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;

    /// Offset in the file of the first byte of the current or next block.
    private long bufferOffset;

    private boolean inputEnded;
    private boolean ended;
    private boolean stopped;
    private boolean cutOff;
    private long validBytes;
    private boolean inTransaction;

    /// The file once more, to find the end of a long transaction; null if transactions stay whole.
    private @Nullable FileAt again;

    /// The transactions before this offset are known to be complete, so a block may end within them.
    private long completeOffset;

    /// Whether the last block has ended within a transaction.
    private boolean wasSplit;

    /// Damage after the block that was returned last.
    private @Nullable AofFormatException damage;

    // Used while a block is being filled.
    private int at;
    private int wanted;

    /// @param offset position of `input` in the file
    /// @param fileBytes size of the file
    public AofReader(
            ReadableByteChannel input, long offset, long fileBytes, Annotations annotations) {
        this(input, offset, fileBytes, annotations, BLOCK_BYTES);
    }

    public AofReader(
            ReadableByteChannel input,
            long offset,
            long fileBytes,
            Annotations annotations,
            int blockBytes) {
        this.input = input;
        this.bufferOffset = offset;
        this.validBytes = offset;
        this.fileBytes = fileBytes;
        this.annotations = annotations;
        this.blockBytes = blockBytes;
    }

    /// {@return a reader whose memory does not grow with a transaction} It reads a long one twice: first to see that it is complete, and
    /// then to return it in several blocks. Its blocks do not tell where transactions begin and end.
    public static AofReader splittingTransactions(
            FileChannel file, long offset, long fileBytes, Annotations annotations) {
        return splittingTransactions(
                from -> new FileCursor(file, from, fileBytes),
                offset,
                fileBytes,
                annotations,
                BLOCK_BYTES);
    }

    static AofReader splittingTransactions(
            FileAt file, long offset, long fileBytes, Annotations annotations, int blockBytes) {
        var reader = new AofReader(file.from(offset), offset, fileBytes, annotations, blockBytes);
        reader.again = file;
        return reader;
    }

    /// {@return where the zeros begin with which the file ends} After a power loss a file may have its new size, but zeros instead
    /// of its last bytes. No command ends in a zero.
    public static long withoutZeros(FileChannel channel, long from, long bytes) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(ZERO_BLOCK_BYTES);
        long end = bytes;
        while (end > from) {
            long start = Math.max(from, end - ZERO_BLOCK_BYTES);
            block.clear().limit((int) (end - start));
            while (block.hasRemaining() && channel.read(block, start + block.position()) > 0) {}
            for (int i = block.position() - 1; i >= 0; i--) {
                if (block.get(i) != 0) {
                    return start + i + 1;
                }
            }
            end = start;
        }
        return end;
    }

    /// {@return up to where the file is complete: the end of the last command that is not in an open transaction}
    public long validBytes() {
        return validBytes;
    }

    /// {@return whether the file ends in an open transaction; only known after everything was read}
    public boolean endsInTransaction() {
        return ended && inTransaction;
    }

    /// {@return whether the file ends with something incomplete; only known after everything was read}
    public boolean isCutOff() {
        return cutOff;
    }

    /// Reads the next block. Complete commands before a damaged place are returned first, and the next call throws the exception.
    ///
    /// @return the block, which the caller must release, or null when there is none
    /// @throws AofFormatException when the file is damaged
    public @Nullable CommandBlock next() throws IOException {
        AofFormatException found = damage;
        if (found != null) {
            damage = null;
            throw found;
        }
        if (ended) {
            return null;
        }
        ByteBuf mine =
                Unpooled.directBuffer(
                        inputEnded ? Math.max(blockBytes, buffer.readableBytes()) : blockBytes);
        takeReadAhead(mine);
        var block = new CommandBlock(mine, bufferOffset);
        try {
            fill(block);
        } catch (AofFormatException e) {
            ended = true;
            drop();
            if (block.commands() == 0) {
                block.release();
                throw e;
            }
            damage = e;
        } catch (IOException | RuntimeException e) {
            block.release();
            ended = true;
            drop();
            throw e;
        }
        if (block.commands() == 0 && ended) {
            block.release();
            return null;
        }
        return block;
    }

    /// Reads to the end, for the annotations and for [#validBytes], and keeps no command.
    ///
    /// @throws AofFormatException when the file is damaged
    public void skipAll() throws IOException {
        try {
            for (CommandBlock block = next(); block != null; block = next()) {
                block.release();
            }
        } finally {
            drop();
        }
    }

    /// Releases the bytes that were read ahead.
    public void drop() {
        buffer.release();
        buffer = Unpooled.EMPTY_BUFFER;
    }

    private void fill(CommandBlock block) throws IOException {
        at = 0;
        inTransaction = wasSplit;
        int sealedAt = 0;
        boolean full = false;
        while (!full) {
            if (stopped || !readItem(block)) {
                // Return what is complete before waiting for more input.
                if (stopped || inputEnded || block.commands() > 0) {
                    break;
                }
                read(block);
                continue;
            }
            if (isTooLongToHold(sealedAt) && !findEnd(bufferOffset + sealedAt)) {
                inputEnded = true;
                break;
            }
            if (!inTransaction || bufferOffset + at < completeOffset) {
                sealedAt = at;
                seal(block);
                full = at >= blockBytes;
            }
        }
        ByteBuf mine = block.bytes;
        ended = stopped || (inputEnded && (!full || sealedAt == mine.writerIndex()));
        cutOff = ended && !stopped && sealedAt < mine.writerIndex();
        if (ended) {
            drop();
        } else {
            giveBack(mine.slice(sealedAt, mine.writerIndex() - sealedAt));
        }
        bufferOffset += sealedAt;
    }

    private void seal(CommandBlock block) {
        block.seal(bufferOffset + at);
        wasSplit = inTransaction;
        if (!inTransaction) {
            validBytes = bufferOffset + at;
        }
    }

    private boolean isTooLongToHold(int transactionAt) {
        return again != null
                && inTransaction
                && bufferOffset + at >= completeOffset
                && at - transactionAt > (long) WHOLE_BLOCKS_MAX * blockBytes;
    }

    /// Reads the transaction that begins at `offset` to its end, and keeps nothing of it.
    ///
    /// @return false if the file ends before it does
    private boolean findEnd(long offset) throws IOException {
        var ahead =
                new AofReader(
                        requireNonNull(again).from(offset),
                        offset,
                        fileBytes,
                        (_, _) -> true,
                        blockBytes);
        ahead.completeOffset = Long.MAX_VALUE;
        try {
            while (ahead.validBytes == offset && !ahead.isAtEnd()) {
                CommandBlock block = ahead.next();
                if (block != null) {
                    block.release();
                }
            }
        } catch (AofFormatException e) {
            // Damage after the transaction is reported when this reader gets there.
            if (ahead.validBytes == offset) {
                throw e;
            }
        } finally {
            ahead.drop();
        }
        completeOffset = ahead.validBytes;
        return completeOffset > offset;
    }

    private boolean isAtEnd() {
        return ended && damage == null;
    }

    private void takeReadAhead(ByteBuf mine) {
        mine.writeBytes(buffer, Math.min(buffer.readableBytes(), mine.writableBytes()));
        if (!buffer.isReadable()) {
            drop();
        }
    }

    /// Keeps the unused end of a block for the next one.
    private void giveBack(ByteBuf rest) {
        if (buffer.isReadable()) {
            // The whole block came from the buffer.
            buffer.readerIndex(buffer.readerIndex() - rest.readableBytes());
        } else {
            buffer = Unpooled.directBuffer(Math.max(1, rest.readableBytes())).writeBytes(rest);
        }
    }

    private void read(CommandBlock block) throws IOException {
        int missing = Math.max(wanted - block.bytes.writerIndex(), 1);
        if (block.bytes.writerIndex() > HELD_BYTES_MAX - missing) {
            throw damaged(0, "command or transaction of more than " + HELD_BYTES_MAX + " bytes");
        }
        block.makeRoom(missing, (int) Math.min(HELD_BYTES_MAX, fileBytes - bufferOffset + 1));
        ByteBuf mine = block.bytes;
        if (buffer.isReadable()) {
            takeReadAhead(mine);
            return;
        }
        // A long command is parsed again after each read, so reads grow with it.
        int bytes = Math.max(missing, Math.max(blockBytes, mine.writerIndex() / READ_AHEAD_PART));
        var target = mine.nioBuffer(mine.writerIndex(), Math.min(bytes, mine.writableBytes()));
        int count = input.read(target);
        if (count < 0) {
            inputEnded = true;
        } else {
            mine.writerIndex(mine.writerIndex() + count);
        }
    }

    /// Reads one command or annotation at the position, and moves past it.
    ///
    /// @return false when it is incomplete
    private boolean readItem(CommandBlock block) throws IOException {
        ByteBuf mine = block.bytes;
        int start = at;
        wanted = 0;
        if (start >= mine.writerIndex()) {
            return false;
        }
        byte first = mine.getByte(start);
        if (first == '#') {
            return readAnnotation(mine);
        }
        if (first != '*') {
            throw damaged(
                    start, "expected '*' before a command, got " + shown(mine.getByte(start)));
        }
        int mark = block.mark();
        if (!readCommand(block)) {
            at = start;
            block.rewind(mark);
            return false;
        }
        take(block, mark);
        return true;
    }

    private boolean readAnnotation(ByteBuf mine) throws IOException {
        int length = Math.min(mine.writerIndex() - at, ANNOTATION_BYTES_MAX);
        int end = mine.indexOf(at, at + length, (byte) '\n');
        if (end < 0) {
            if (length == ANNOTATION_BYTES_MAX) {
                throw damaged(at, "annotation of more than " + ANNOTATION_BYTES_MAX + " bytes");
            }
            return false;
        }
        String text = mine.toString(at, end - at, ISO_8859_1);
        if (!annotations.onAnnotation(bufferOffset + at, text)) {
            stopped = true;
            return false;
        }
        at = end + 1;
        return true;
    }

    private boolean readCommand(CommandBlock block) throws IOException {
        ByteBuf mine = block.bytes;
        long count = readNumber(mine, "command");
        if (count == INCOMPLETE) {
            return false;
        }
        if (count < 1 || count > Integer.MAX_VALUE / 4) {
            throw damaged(at, "command of " + count + " arguments");
        }
        block.add((int) count);
        for (long i = 0; i < count; i++) {
            if (at >= mine.writerIndex()) {
                return false;
            }
            if (mine.getByte(at) != '$') {
                throw damaged(
                        at, "expected '$' before an argument, got " + shown(mine.getByte(at)));
            }
            long length = readNumber(mine, "argument");
            if (length == INCOMPLETE) {
                return false;
            }
            if (bufferOffset + at + length + 2 > fileBytes) {
                // The file is too short for it, so no memory is reserved.
                cutOffHere(mine);
                return false;
            }
            if (length > HELD_BYTES_MAX - at - 2L) {
                throw damaged(at, "argument of " + length + " bytes");
            }
            if (mine.writerIndex() - at < length + 2) {
                wanted = at + (int) length + 2;
                return false;
            }
            block.add(at);
            block.add((int) length);
            at += (int) length;
            if (mine.getByte(at) != '\r' || mine.getByte(at + 1) != '\n') {
                throw damaged(at, "argument is not followed by a line end");
            }
            at += 2;
        }
        return true;
    }

    /// The command at the position is incomplete, and the file ends before it does.
    private void cutOffHere(ByteBuf mine) {
        inputEnded = true;
        wanted = mine.writerIndex();
    }

    /// Reads `*<count>\r\n` or `$<length>\r\n`.
    private long readNumber(ByteBuf mine, String of) throws AofFormatException {
        long number = 0;
        int digits = 0;
        for (int i = at + 1; ; i++) {
            if (i - at > NUMBER_LINE_BYTES_MAX) {
                throw damaged(at, of + " without a valid number");
            }
            if (i >= mine.writerIndex()) {
                return INCOMPLETE;
            }
            byte b = mine.getByte(i);
            if (b >= '0' && b <= '9' && digits < 18) {
                number = number * 10 + b - '0';
                digits++;
                continue;
            }
            if (b != '\r' || digits == 0) {
                throw damaged(at, of + " without a valid number");
            }
            if (i + 1 >= mine.writerIndex()) {
                return INCOMPLETE;
            }
            if (mine.getByte(i + 1) != '\n') {
                throw damaged(i, "number is not followed by a line end");
            }
            at = i + 2;
            return number;
        }
    }

    /// Adds a complete command to the block. MULTI and EXEC are left out, but keep the commands between them together.
    private void take(CommandBlock block, int mark) throws AofFormatException {
        if (block.word(mark) == 1 || inTransaction) {
            int index = block.word(mark + 1);
            int length = block.word(mark + 2);
            if (!inTransaction && is(block.bytes, index, length, "multi")) {
                inTransaction = true;
                block.rewind(mark);
                return;
            }
            if (is(block.bytes, index, length, "exec")) {
                inTransaction = false;
                block.rewind(mark);
                return;
            }
            // No write is one word of four letters. If this counted as a command, the rest of the
            // file would look like an incomplete transaction, and be cut off.
            if (inTransaction
                    && block.word(mark) == 1
                    && length == "exec".length()
                    && !is(block.bytes, index, length, "ping")) {
                throw damaged(index, "EXEC of a transaction is damaged");
            }
        }
        block.commandEnds();
    }

    private static boolean is(ByteBuf bytes, int index, int length, String word) {
        if (length != word.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if ((bytes.getByte(index + i) | 0x20) != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private static String shown(byte b) {
        return b > ' ' && b < 0x7F ? "'" + (char) b + "'" : String.format("0x%02x", b & 0xFF);
    }

    private AofFormatException damaged(int index, String reason) {
        return new AofFormatException(bufferOffset + index, reason);
    }
}
