// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.number.ScoreText;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.ReusedBuffers;
import dev.dunlin.node.pressure.PressureRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Writes replies in RESP2 or RESP3 into buffers that go to the socket as they are.
///
/// One writer serves all connections of a node, one after the other: `begin`, replies, `finish`. Values are copied only once,
/// from native memory into the send buffer. A reply that does not fit into the current buffer continues in a new one; nothing is
/// moved.
///
/// Thread: owned by the node's loop.
public final class ReplyWriter {
    /// Enough for the replies to most batches. It is small because a turn of the loop holds a buffer for each of its clients.
    private static final int FIRST_BUFFER_BYTES = 2 * 1024;

    /// How many such buffers are kept for reuse.
    public static final int REUSED_BUFFERS_MAX = 256;

    private static final int BUFFER_BYTES = 16 * 1024;

    /// Each buffer costs Java heap, so those of a long reply grow to this size.
    private static final int LONG_BUFFER_BYTES = 256 * 1024;

    /// Sharing fewer bytes between clients takes more memory than a copy for each.
    public static final int SHARED_BYTES_MIN = 512;

    /// [#finishToKeep] joins replies up to this length.
    private static final int JOINED_BYTES_MAX = 1 << 20;

    /// Copying a shorter value costs less than a system call of its own.
    private static final int SHORTCUT_BYTES_MIN = 16 * 1024;

    /// Up to this size, a reply does not wait for slow readers.
    public static final int SHORT_BYTES_MAX = PressureRules.SHORT_BYTES_MAX;

    /// About what a short number takes in a reply, or what RESP adds to a string. For [#requireRoom].
    public static final int ELEMENT_BYTES = 8;

    /// Room for a type byte, a 64-bit number and a line end.
    private static final int NUMBER_BYTES_MAX = 24;

    /// The first number that [#putShortHeader] cannot write.
    private static final int SHORT_HEADER_END = 100;

    private static final byte[] QUEUED = bytes("+QUEUED\r\n");
    private static final byte[] PONG = bytes("+PONG\r\n");
    private static final byte[] NIL2 = bytes("$-1\r\n");
    private static final byte[] NIL_ARRAY2 = bytes("*-1\r\n");
    private static final byte[] NIL3 = bytes("_\r\n");
    private static final int CRLF = '\r' | '\n' << 8;
    private static final long OK = '+' | 'O' << 8 | 'K' << 16 | (long) CRLF << 24;
    private static final int OK_BYTES = 5;

    private static final Room UNLIMITED = (_, _, _) -> {};

    /// When a reply may be interrupted by [NoRoom]. Only a command that has changed nothing can be run again.
    public enum Waiting {
        NEVER,
        /// For a read.
        ALWAYS,
        /// For a write, whose long reply can wait until its first change.
        WHILE_UNCHANGED
    }

    /// Decides whether there is memory for long replies.
    @FunctionalInterface
    public interface Room {
        /// Called before the replies to one client grow; returns if they may.
        ///
        /// @param takenBytes what they take so far
        /// @param ownBytes the part of both that belongs to the running command
        /// @throws NoRoom when they have to wait until there is room
        void require(long takenBytes, long moreBytes, long ownBytes);

        /// {@return whether a long reply that cannot wait may grow} If not, it is dropped. The arguments are those of [#require].
        default boolean keeps(long takenBytes, long moreBytes, long ownBytes) {
            return true;
        }

        /// {@return the most that one client can borrow for copies that a command makes} [Long#MAX_VALUE] if nothing is borrowed.
        default long workBytesMax() {
            return Long.MAX_VALUE;
        }

        /// {@return whether less than half of the room is free}
        default boolean isShort() {
            return false;
        }
    }

    /// May send a reply that consists of one long value straight from where the value is stored.
    @FunctionalInterface
    public interface Shortcut {
        /// Sends the beginning of: the header, the value, a line end. The line end is the last two bytes of the header.
        ///
        /// @return how many bytes were sent
        long send(long header, int headerBytes, long value, int valueBytes);
    }

    /// A reply has to wait until other clients have read theirs. The caller must drop the part that was written, and run the
    /// command again later.
    ///
    /// It has no stack trace, because clients can cause it at will.
    public static final class NoRoom extends RuntimeException {
        public NoRoom() {
            super("no room for the reply", null, false, false);
        }
    }

    /// The reply is being dropped, so the command that writes it need not go on; see [#mayStop].
    public static final class Dropped extends RuntimeException {
        Dropped() {
            super("the reply is dropped", null, false, false);
        }
    }

    private final ByteBufAllocator allocator;
    private final ReusedBuffers firstBuffers;
    private Room room = UNLIMITED;
    private Shortcut shortcut = (_, _, _, _) -> 0;
    private long sentBytes;

    /// Not a `List`: each command asks for its size several times, and the JIT does not always find the class behind an interface.
    private final ArrayList<ByteBuf> finished = new ArrayList<>();

    private @Nullable ByteBuf current;
    private final byte[] digits = new byte[ScoreText.BYTES_MAX];
    private boolean resp3;

    /// Address of the next byte, and the end of the current buffer.
    private long at;

    private long limit;
    private long start;

    /// Capacity of all buffers that were taken since `begin`.
    private long takenBytes;

    /// The part of that which earlier commands have taken.
    private long earlierBytes;

    private Waiting waiting = Waiting.NEVER;
    private BooleanSupplier unchanged = () -> false;
    private boolean mayStop;

    /// Whether a reply for which there is no memory is dropped.
    private boolean droppable;

    /// Whether a reply is being written to a buffer that is overwritten repeatedly, because there
    /// was no room for it.
    private boolean dropping;

    private long errors;
    private long versionedParts;

    /// @param allocator if it has no pool, no buffer is reused here either
    public ReplyWriter(ByteBufAllocator allocator) {
        this.allocator = allocator;
        this.firstBuffers =
                new ReusedBuffers(
                        FIRST_BUFFER_BYTES,
                        allocator.isDirectBufferPooled() ? REUSED_BUFFERS_MAX : 0);
    }

    /// Sets what is offered a long value that is the first reply since `begin`.
    public void shortcut(Shortcut wanted) {
        shortcut = wanted;
    }

    /// Sets what knows whether the running command has changed nothing so far.
    public void unchanged(BooleanSupplier test) {
        unchanged = test;
    }

    /// Sets whether the following replies may be interrupted by [NoRoom].
    public void mayWait(Waiting when) {
        waiting = when;
    }

    /// For a write that replies after its first change. Called before that change.
    ///
    /// @throws NoRoom when a reply of about so many bytes has to wait
    public void requireRoom(long bytes) {
        if (waiting == Waiting.WHILE_UNCHANGED
                && bytes > SHORT_BYTES_MAX
                && unchanged.getAsBoolean()) {
            ask(bytes, takenBytes - earlierBytes + bytes);
        }
    }

    /// See [Room#workBytesMax].
    public long workBytesMax() {
        return room.workBytesMax();
    }

    /// For a command that makes copies besides its reply. It must be able to run again, and be no part of another command.
    ///
    /// @throws NoRoom when it has to wait for so many bytes
    public void requireWorkRoom(long bytes) {
        if (bytes > SHORT_BYTES_MAX && room.workBytesMax() != Long.MAX_VALUE) {
            ask(bytes, takenBytes - earlierBytes + bytes);
        }
    }

    private void ask(long moreBytes, long ownBytes) {
        room.require(takenBytes, moreBytes, ownBytes);
    }

    /// {@return whether memory is so short that even a usual write should call [#requireRoom]}
    public boolean isRoomShort() {
        return waiting == Waiting.WHILE_UNCHANGED && room.isShort();
    }

    /// Sets whether the following reply may be interrupted by [Dropped]. A read can ask for terabytes, which would take hours to drop.
    public void mayStop(boolean yes) {
        mayStop = yes;
    }

    /// From now on, a reply for which there is no memory is dropped. So a command that has changed something always runs
    /// to its end.
    public void beginDroppable() {
        droppable = true;
        earlierBytes = takenBytes;
    }

    /// {@return whether there was no memory for the reply since [#beginDroppable]} Then all that was written since `mark` is gone.
    public boolean endDroppable(long mark) {
        droppable = false;
        if (!dropping) {
            return false;
        }
        dropping = false;
        rewind(mark);
        return true;
    }

    /// {@return whether the reply is lost already, so that the rest need not be written}
    public boolean isDropping() {
        return dropping;
    }

    /// Starts replies that are short, or that are discarded.
    public void begin(boolean resp3Client) {
        begin(resp3Client, UNLIMITED);
    }

    /// Starts replies to one client.
    ///
    /// @param clientRoom asked before they outgrow their first buffer
    public void begin(boolean resp3Client, Room clientRoom) {
        resp3 = resp3Client;
        room = clientRoom;
        waiting = Waiting.NEVER;
    }

    /// Switches the protocol between two replies to the same client, as HELLO and RESET do.
    public void resp3(boolean on) {
        resp3 = on;
    }

    /// {@return whether the client has asked for RESP3}
    public boolean resp3() {
        versionedParts++;
        return resp3;
    }

    /// {@return a number that rises with each part of a reply that may depend on the version of RESP, other than a null}
    public long versionedParts() {
        return versionedParts;
    }

    /// {@return whether nothing was written since `begin`}
    public boolean isEmpty() {
        return current == null && finished.isEmpty();
    }

    /// {@return bytes written since `begin`}
    public long writtenBytes() {
        return bytesSince(0);
    }

    /// {@return bytes of memory that the replies since `begin` take}
    public long takenBytes() {
        return takenBytes;
    }

    /// {@return bytes that the [Shortcut] has sent since the last call} They are missing from [#bytesSince].
    public long takeSentBytes() {
        long sent = sentBytes;
        sentBytes = 0;
        return sent;
    }

    /// {@return bytes written since `mark`}
    public long bytesSince(long mark) {
        long sum = at - start - (int) mark;
        for (int i = (int) (mark >>> 32); i < finished.size(); i++) {
            sum += finished.get(i).readableBytes();
        }
        return sum;
    }

    /// Passes everything that was written to `target`, which then owns the buffers.
    public void finish(java.util.function.Consumer<ByteBuf> target) {
        for (int i = 0; i < finished.size(); i++) {
            target.accept(finished.get(i));
        }
        finished.clear();
        takenBytes = 0;
        ByteBuf last = current;
        if (last != null) {
            last.writerIndex((int) (at - start));
            current = null;
            at = 0;
            limit = 0;
            start = 0;
            target.accept(last);
        }
    }

    /// Same as [#finish], for replies that are sent later with [#shared]: the buffers have little free space.
    ///
    /// @param joined whether to copy them into one buffer, unless they are long
    public List<ByteBuf> finishToKeep(boolean joined) {
        long bytes = writtenBytes();
        if (joined && !finished.isEmpty() && bytes <= JOINED_BYTES_MAX) {
            try {
                ByteBuf whole = allocator.directBuffer((int) bytes);
                finish(part -> {
                    whole.writeBytes(part);
                    part.release();
                });
                return List.of(whole);
            } catch (OutOfMemoryError full) {
                BufferMemory.warnOfShortage();
            }
        }
        List<ByteBuf> parts = new ArrayList<>(finished.size() + 1);
        finish(part -> parts.add(BufferMemory.fitted(part)));
        return parts;
    }

    /// {@return the current position in the replies, for [#rewind]}
    public long mark() {
        return (long) finished.size() << 32 | (at - start);
    }

    /// Drops everything that was written since `mark`.
    public void rewind(long mark) {
        if (dropping) {
            return;
        }
        int buffers = (int) (mark >>> 32);
        int bytes = (int) mark;
        // 0 bytes: there was no current buffer then, because one is only taken to be written to.
        while (finished.size() > buffers || (bytes == 0 && current != null)) {
            release(current);
            current = finished.size() > buffers ? finished.removeLast() : null;
        }
        ByteBuf back = current;
        start = back == null ? 0 : back.memoryAddress();
        limit = back == null ? 0 : start + back.capacity();
        at = start + bytes;
    }

    /// Gets bytes that were written, in one piece; they are valid only during the call.
    @FunctionalInterface
    public interface Reader {
        void read(long address, int bytes);
    }

    /// Passes everything that was written since `mark` to `reader`.
    public void readFrom(long mark, Reader reader) {
        int buffers = (int) (mark >>> 32);
        int offset = (int) mark;
        if (finished.size() == buffers) {
            reader.read(start + offset, (int) (at - start - offset));
            return;
        }
        long bytes = bytesSince(mark);
        ByteBuf whole = allocator.directBuffer(Math.toIntExact(bytes));
        try {
            ByteBuf first = finished.get(buffers);
            whole.writeBytes(first, offset, first.readableBytes() - offset);
            for (int i = buffers + 1; i < finished.size(); i++) {
                ByteBuf next = finished.get(i);
                whole.writeBytes(next, 0, next.readableBytes());
            }
            Memory.copy(start, whole.memoryAddress() + whole.writerIndex(), at - start);
            reader.read(whole.memoryAddress(), (int) bytes);
        } finally {
            whole.release();
        }
    }

    /// {@return everything that was written since `mark`}
    public byte[] copySince(long mark) {
        byte[] copy = new byte[Math.toIntExact(bytesSince(mark))];
        int offset = (int) mark;
        int copied = 0;
        for (int i = (int) (mark >>> 32); i < finished.size(); i++) {
            int bytes = finished.get(i).readableBytes() - offset;
            finished.get(i).getBytes(offset, copy, copied, bytes);
            copied += bytes;
            offset = 0;
        }
        Memory.copyOut(start + offset, copy, copied, copy.length - copied);
        return copy;
    }

    private void release(@Nullable ByteBuf buffer) {
        if (buffer != null) {
            takenBytes -= buffer.capacity();
            buffer.release();
        }
    }

    public void ok() {
        ensure(Long.BYTES);
        Memory.putLong(at, OK);
        at += OK_BYTES;
    }

    public void queued() {
        raw(QUEUED);
    }

    public void pong() {
        raw(PONG);
    }

    /// A status line; `text` must have no line break.
    public void simple(String text) {
        byte[] line = text.getBytes(UTF_8);
        ensure(line.length + 3);
        put('+');
        putBytes(line);
        crlf();
    }

    /// {@return how many errors were written so far, including those that were taken back}
    public long errors() {
        return errors;
    }

    public void error(RespError error) {
        errors++;
        byte[] line = error.line();
        ensure(line.length + 3);
        put('-');
        putBytes(line);
        crlf();
    }

    public void integer(long value) {
        header(':', value);
    }

    /// 1 or 0 in both protocols, which is how most Redis commands say yes and no.
    public void integer(boolean value) {
        integer(value ? 1 : 0);
    }

    /// A bulk string that lies in native memory.
    public void bulk(long address, int bytes) {
        // Header and value share one buffer, which is cheaper to send than two.
        ensure(bytes + NUMBER_BYTES_MAX + 2L);
        if (bytes >= SHORT_HEADER_END) {
            longBulk(address, bytes);
            return;
        }
        long value = putShortHeader(at, '$', bytes);
        Memory.copy(address, value, bytes);
        endLine(value + bytes);
    }

    private void longBulk(long address, int bytes) {
        boolean first =
                bytes >= SHORTCUT_BYTES_MIN && at == start && finished.isEmpty() && !dropping;
        putHeader('$', bytes);
        long sent = first ? shortcut.send(start, (int) (at - start), address, bytes) : 0;
        if (sent > 0) {
            sentBytes = sent;
            keepUnsent(sent, address, bytes);
            return;
        }
        Memory.copy(address, at, bytes);
        at += bytes;
        crlf();
    }

    /// Leaves in the buffer what the [Shortcut] has not sent.
    private void keepUnsent(long sent, long address, int bytes) {
        long headerBytes = at - start;
        long headerLeft = Math.max(0, headerBytes - sent);
        long valueSent = Math.clamp(sent - headerBytes, 0, bytes);
        long left = headerBytes + bytes + 2 - sent;
        Memory.copy(at - headerLeft, start, headerLeft);
        at = start + headerLeft;
        Memory.copy(address + valueSent, at, bytes - valueSent);
        at += bytes - valueSent;
        if (left == 0) {
            rewind(0);
        } else if (left == 1) {
            put('\n');
        } else {
            crlf();
        }
    }

    public void bulk(byte[] value) {
        ensure(value.length + NUMBER_BYTES_MAX + 2L);
        putHeader('$', value.length);
        putBytes(value);
        crlf();
    }

    public void bulk(String value) {
        bulk(value.getBytes(UTF_8));
    }

    /// A status line of any bytes; line breaks become spaces.
    public void simple(byte[] text) {
        line('+', withoutLineBreaks(text));
    }

    private static byte[] withoutLineBreaks(byte[] text) {
        byte[] line = text.clone();
        for (int i = 0; i < line.length; i++) {
            if (line[i] == '\r' || line[i] == '\n') {
                line[i] = ' ';
            }
        }
        return line;
    }

    /// True or false in RESP3, 1 or 0 in RESP2.
    public void truth(boolean value) {
        if (resp3()) {
            line('#', new byte[] {(byte) (value ? 't' : 'f')});
        } else {
            integer(value);
        }
    }

    /// The digits of a number of any size; a bulk string in RESP2. Line breaks become spaces.
    public void bigNumber(byte[] text) {
        byte[] digits = withoutLineBreaks(text);
        if (resp3()) {
            line('(', digits);
        } else {
            bulk(digits);
        }
    }

    private void line(char type, byte[] text) {
        ensure(text.length + 3L);
        put(type);
        putBytes(text);
        crlf();
    }

    /// A number as a bulk string, which is how hashes and strings store it.
    public void bulkLong(long value) {
        ensure(NUMBER_BYTES_MAX * 2);
        endLine(Decimal.write(putShortHeader(at, '$', Decimal.length(value)), value));
    }

    /// A double in RESP3, its text as a bulk string in RESP2, see [ScoreText].
    public void number(double value) {
        // The text of -0 has a sign, which an integer would lose.
        if (value != 0 && ScoreText.isInteger(value)) {
            if (resp3()) {
                header(',', (long) value);
            } else {
                bulkLong((long) value);
            }
            return;
        }
        int bytes = ScoreText.write(value, digits);
        ensure(bytes + NUMBER_BYTES_MAX);
        if (resp3()) {
            put(',');
        }
        long text = resp3 ? at : putShortHeader(at, '$', bytes);
        Memory.copyIn(digits, 0, text, bytes);
        endLine(text + bytes);
    }

    /// A number that is already text: a double in RESP3, a bulk string in RESP2.
    public void number(byte[] text) {
        if (resp3()) {
            line(',', text);
        } else {
            bulk(text);
        }
    }

    /// A text with a format (three characters of one byte each) in RESP3, a bulk string in RESP2.
    public void verbatim(String format, byte[] text) {
        if (!resp3()) {
            bulk(text);
            return;
        }
        header('=', text.length + 4L);
        ensure(text.length + 6);
        putBytes(format.getBytes(ISO_8859_1));
        put(':');
        putBytes(text);
        crlf();
    }

    public void nil() {
        raw(resp3 ? NIL3 : NIL2);
    }

    public void nilArray() {
        raw(resp3 ? NIL3 : NIL_ARRAY2);
    }

    public void array(long elements) {
        header('*', elements);
    }

    /// The header of a map of `pairs` pairs; a flat array in RESP2.
    public void map(long pairs) {
        if (resp3()) {
            header('%', pairs);
        } else {
            header('*', pairs * 2);
        }
    }

    /// The header of a set; an array in RESP2.
    public void set(long elements) {
        header(resp3() ? '~' : '*', elements);
    }

    /// The header of an out-of-band message; an array in RESP2.
    public void push(long elements) {
        header(resp3() ? '>' : '*', elements);
    }

    /// Bytes that are already encoded as RESP.
    public void raw(byte[] encoded) {
        ensure(encoded.length);
        putBytes(encoded);
    }

    /// Bytes in native memory that are already encoded as RESP.
    public void raw(long address, int bytes) {
        ensure(bytes);
        Memory.copy(address, at, bytes);
        at += bytes;
    }

    /// Encoded bytes that several clients get. Unless they are few, they are not copied: each client's socket sends from `encoded`, which must not
    /// change any more. The caller still releases it.
    public void shared(ByteBuf encoded) {
        if (dropping) {
            return;
        }
        if (encoded.readableBytes() < SHARED_BYTES_MIN) {
            raw(encoded.memoryAddress() + encoded.readerIndex(), encoded.readableBytes());
            return;
        }
        putAway(current);
        current = null;
        at = 0;
        limit = 0;
        start = 0;
        takenBytes += encoded.readableBytes();
        // Unlike retainedSlice, this has one reference count for all holders.
        finished.add(encoded.slice().retain());
    }

    private void putAway(@Nullable ByteBuf buffer) {
        if (buffer != null) {
            buffer.writerIndex((int) (at - start));
            finished.add(buffer);
        }
    }

    private void header(char type, long value) {
        ensure(NUMBER_BYTES_MAX);
        putHeader(type, value);
    }

    private void putHeader(char type, long value) {
        if (value >= 0 && value < SHORT_HEADER_END) {
            at = putShortHeader(at, type, (int) value);
        } else {
            Memory.putByte(at, (byte) type);
            endLine(Decimal.write(at + 1, value));
        }
    }

    /// Writes a header with one or two digits as one word. {@return the address after it}
    private static long putShortHeader(long address, char type, int value) {
        if (value < 10) {
            Memory.putInt(address, type | ('0' + value) << 8 | CRLF << 16);
            return address + 4;
        }
        int tens = (value * 103) >>> 10;
        Memory.putLong(
                address,
                type | ('0' + tens) << 8 | ('0' + value - 10 * tens) << 16 | (long) CRLF << 24);
        return address + 5;
    }

    private void put(char c) {
        Memory.putByte(at++, (byte) c);
    }

    private void crlf() {
        endLine(at);
    }

    /// Ends a line at this address, and goes on behind it.
    private void endLine(long address) {
        Memory.putShort(address, (short) CRLF);
        at = address + 2;
    }

    private void putBytes(byte[] source) {
        Memory.copyIn(source, 0, at, source.length);
        at += source.length;
    }

    private void ensure(long bytes) {
        if (limit - at < bytes) {
            nextBuffer(bytes);
        }
    }

    private void nextBuffer(long bytes) {
        if (dropping) {
            if (mayStop) {
                throw new Dropped();
            }
            at = start;
            limit = start + Math.max(BUFFER_BYTES, bytes);
            return;
        }
        ByteBuf full = current;
        int usualBytes =
                full == null
                        ? FIRST_BUFFER_BYTES
                        : Math.clamp(
                                Long.highestOneBit(takenBytes / 64),
                                BUFFER_BYTES,
                                LONG_BUFFER_BYTES);
        int nextBytes = (int) Math.max(usualBytes, bytes);
        long ownBytes = takenBytes - earlierBytes + nextBytes;
        if (waiting == Waiting.ALWAYS
                ? takenBytes + nextBytes > FIRST_BUFFER_BYTES
                : waiting == Waiting.WHILE_UNCHANGED
                        && ownBytes > SHORT_BYTES_MAX
                        && unchanged.getAsBoolean()) {
            ask(nextBytes, ownBytes);
        }
        ByteBuf next = allocate(nextBytes, ownBytes);
        takenBytes += next.capacity();
        putAway(full);
        current = next;
        start = next.memoryAddress();
        at = start;
        limit = start + nextBytes;
    }

    private ByteBuf allocate(int bytes, long ownBytes) {
        if (!droppable) {
            return firstBuffers.take(bytes, allocator);
        }
        try {
            return ownBytes <= SHORT_BYTES_MAX || room.keeps(takenBytes, bytes, ownBytes)
                    ? firstBuffers.take(bytes, allocator)
                    : drop();
        } catch (OutOfMemoryError full) {
            BufferMemory.warnOfShortage();
            return drop();
        }
    }

    private ByteBuf drop() {
        ByteBuf scratch = MappedBuffer.longest();
        dropping = true;
        return scratch;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
