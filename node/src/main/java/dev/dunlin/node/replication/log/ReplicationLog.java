// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The replication log of a node: every effect of every write as RESP bytes, once and in order.
///
/// ```
///          oldest kept byte                  a replica            the AOF   offset()
///                 v                              v                   v      v
/// | chunk | chunk | chunk | chunk | chunk | chunk | chunk | chunk | chunk ..|
///                 |<----------- backlog: at least backlogBytes ------------>|
/// ```
///
/// The offset counts bytes since the history began; PSYNC, ACK and WAIT refer to it. Chunks older
/// than the backlog are reused, unless a [LogReader] still needs them: then they stay, up to the
/// reader's limit. Without a backlog and without readers the log is not [#active()]: bytes are
/// dropped and the offset does not advance, as in Redis.
///
/// Writing is the hot path of every write command: [#startCommand] and one `bulk` per argument. Nothing is allocated per command.
/// Bytes become visible to readers with [#publish()], once per turn of the loop, so one socket write covers many commands.
///
/// Several effects of one client command or transaction form one *unit*, between MULTI and EXEC: [#beginUnit],
/// the commands, [#endUnit()].
///
/// A replica does not write effects. After [#follow] it appends the bytes that it has applied ([#appendApplied]), with the
/// offsets of its primary. Command handlers may still call the methods for effects, which then do nothing.
///
/// Thread: the node's loop.
public final class ReplicationLog implements AutoCloseable {
    /// Default size of a chunk.
    public static final int CHUNK_BYTES = 64 << 10;

    /// Redis's default `repl-backlog-size`.
    public static final long BACKLOG_BYTES = 1L << 20;

    /// Redis's smallest `repl-backlog-size`.
    public static final long BACKLOG_BYTES_MIN = 16L << 10;

    /// No database is selected in the stream: the next effect is preceded by SELECT.
    public static final int NO_DB = -1;

    static final byte[] MULTI = "*1\r\n$5\r\nMULTI\r\n".getBytes(US_ASCII);
    static final byte[] EXEC = "*1\r\n$4\r\nEXEC\r\n".getBytes(US_ASCII);
    static final byte[] PING = "*1\r\n$4\r\nping\r\n".getBytes(US_ASCII);
    static final byte[] GETACK =
            "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n".getBytes(US_ASCII);
    private static final byte[] SELECT = "SELECT".getBytes(US_ASCII);

    /// Most bytes a `*<count>` or `$<length>` line takes, with room to write eight bytes at once.
    private static final int HEADER_BYTES_MAX = 16;

    private static final int CRLF = '\r' | '\n' << 8;

    /// Chunks that are kept for reuse, because a new one costs a page fault for every 4 KiB. Those that are not needed are freed within seconds.
    private static final int SPARE_CHUNKS_MAX = 1024;

    private static final int SPARE_CHUNKS_MIN = 4;

    /// Each tick frees one in so many of the spare chunks that were not needed since the last.
    private static final int FREED_SPARE_PART = 8;

    private final int chunkBytes;
    private final IntFunction<ByteBuf> memory;
    private final byte[] header = new byte[HEADER_BYTES_MAX];

    /// Those that are still being sent or written are at the end.
    private final ArrayDeque<LogChunk> spare = new ArrayDeque<>();

    /// The fewest spare chunks since the last tick.
    private int idleSpares;

    private LogReader[] readers = {};
    private BooleanSupplier hasFreeMemory = () -> false;

    private @Nullable LogChunk head;
    private @Nullable LogChunk tail;

    /// Address of the next byte in the tail chunk, and the address after the chunk's last byte; both 0 while nothing is kept.
    private long cursor;

    private long cursorLimit;

    /// Invariant: `offset() == cursor + cursorToOffset`.
    private long cursorToOffset;

    private long published;
    private long unpublishedWrites;
    private long backlogBytes;
    private long extendedBacklogBytes;
    private boolean backlogActive;

    /// Offset at which the backlog was enabled or the log was reset. Older bytes do not belong to the backlog.
    private long backlogStart;

    private boolean following;
    private boolean abandoned;
    private boolean active;
    private int streamDb = NO_DB;

    /// Arguments still missing in the command being written.
    private int openBulks;

    private boolean inUnit;

    /// Where the record begins that [#startControl] has begun.
    private long controlStart;

    /// The last run of records that are not effects.
    private long controlFrom = -1;

    private long controlTo = -1;

    /// A log at offset 0, without backlog.
    public ReplicationLog(int chunkBytes, long backlogBytes) {
        this(chunkBytes, backlogBytes, MappedBuffer::allocate);
    }

    /// Same, but with memory that tests can make fail.
    ReplicationLog(int chunkBytes, long backlogBytes, IntFunction<ByteBuf> memory) {
        if (chunkBytes < 4 * HEADER_BYTES_MAX) {
            throw new IllegalArgumentException("chunk of " + chunkBytes + " bytes");
        }
        this.chunkBytes = chunkBytes;
        this.memory = memory;
        this.backlogBytes = backlogBytes;
    }

    // ---- Effects of this node's writes ----

    /// {@return whether effects are recorded at all} If not, callers may skip preparing them.
    public boolean active() {
        return active;
    }

    /// Opens a unit of several commands, which readers apply as a whole.
    ///
    /// @param db the database of the first command; as in Redis its SELECT comes before MULTI
    public void beginUnit(int db) {
        Invariant.check(!inUnit && openBulks == 0, "no command is open");
        inUnit = true;
        if (active) {
            unpublishedWrites++;
            selectFor(db);
            append(MULTI, 0, MULTI.length);
        }
    }

    /// Closes the unit.
    public void endUnit() {
        Invariant.check(inUnit && openBulks == 0, "a unit is open, and its commands are complete");
        inUnit = false;
        if (active) {
            append(EXEC, 0, EXEC.length);
        }
    }

    /// Begins a command of `argumentCount` arguments, its name included; as many `bulk` calls must follow.
    ///
    /// @param db the database the command runs in; SELECT is written first when the stream is in another one
    public void startCommand(int db, int argumentCount) {
        if (!active) {
            return;
        }
        Invariant.check(openBulks == 0, "command is complete");
        unpublishedWrites += inUnit ? 0 : 1;
        selectFor(db);
        header((byte) '*', argumentCount);
        openBulks = argumentCount;
    }

    /// One argument.
    public void bulk(byte[] argument) {
        bulk(argument, 0, argument.length);
    }

    /// One argument: `length` bytes of `array` from `index` on.
    public void bulk(byte[] array, int index, int length) {
        if (!active) {
            return;
        }
        openBulks--;
        // Compared as a difference: a length near the largest int must not overflow.
        if (cursorLimit - cursor - 2 * HEADER_BYTES_MAX >= length) {
            long at = putHeader(cursor, '$', length);
            Memory.copyIn(array, index, at, length);
            Memory.putShort(at + length, (short) CRLF);
            cursor = at + length + 2;
        } else {
            header((byte) '$', length);
            append(array, index, length);
            appendCrlf();
        }
    }

    /// One argument: `length` bytes of native memory.
    public void bulk(long address, int length) {
        if (!active) {
            return;
        }
        openBulks--;
        if (cursorLimit - cursor - 2 * HEADER_BYTES_MAX >= length) {
            long at = putHeader(cursor, '$', length);
            Memory.copy(address, at, length);
            Memory.putShort(at + length, (short) CRLF);
            cursor = at + length + 2;
        } else {
            header((byte) '$', length);
            append(address, length);
            appendCrlf();
        }
    }

    /// Appends a whole command, for effects that differ from what the client sent.
    public void propagate(int db, byte[]... arguments) {
        startCommand(db, arguments.length);
        for (byte[] argument : arguments) {
            bulk(argument, 0, argument.length);
        }
    }

    /// Appends the heartbeat, in lower case as Redis 7.0 sends it, and without a SELECT before it.
    public void ping() {
        control(PING);
    }

    /// Asks every replica for its offset. Their replies contain the offset before this record.
    public void requestAcks() {
        control(GETACK);
    }

    private void control(byte[] record) {
        if (active) {
            beginControl();
            append(record, 0, record.length);
            endControl();
        }
    }

    /// Begins a command that is not an effect, such as PUBLISH, in whatever database the stream is. As many `bulk` calls as it
    /// has arguments must follow, then [#endControl].
    public void startControl(int argumentCount) {
        if (active) {
            beginControl();
            header((byte) '*', argumentCount);
            openBulks = argumentCount;
        }
    }

    private void beginControl() {
        Invariant.check(!inUnit && openBulks == 0, "no command is open");
        controlStart = offset();
    }

    public void endControl() {
        if (active) {
            Invariant.check(openBulks == 0, "command is complete");
            noteControl(controlStart, offset());
        }
    }

    private void noteControl(long from, long to) {
        controlFrom = from == controlTo ? controlFrom : from;
        controlTo = to;
        for (LogReader reader : readers) {
            reader.noteControl(from, to);
        }
    }

    private void selectFor(int db) {
        if (db != streamDb) {
            select(db);
        }
    }

    private void select(int db) {
        streamDb = db;
        byte[] number = Integer.toString(db).getBytes(US_ASCII);
        header((byte) '*', 2);
        header((byte) '$', SELECT.length);
        append(SELECT, 0, SELECT.length);
        appendCrlf();
        header((byte) '$', number.length);
        append(number, 0, number.length);
        appendCrlf();
    }

    // ---- As a replica ----

    /// From now on the stream comes from a primary, with its offsets, and effects of this node are ignored.
    public void follow() {
        following = true;
        updateActive();
    }

    /// The node is a primary again. The stream counts as having no database selected, so that its replicas get a SELECT first.
    public void lead() {
        following = false;
        streamDb = NO_DB;
        updateActive();
    }

    /// {@return whether the node follows a primary}
    public boolean following() {
        return following;
    }

    /// Appends a record of the primary's stream that is not an effect, such as PING; see [#appendApplied].
    public void appendControl(ByteBuf buffer, int index, int length, int db) {
        long from = offset();
        appendApplied(buffer, index, length, db);
        noteControl(from, offset());
    }

    /// Appends bytes of the primary's stream, exactly as received, after they have been applied. `db` is the database
    /// that is selected after them.
    public void appendApplied(ByteBuf buffer, int index, int length, int db) {
        Invariant.check(following, "node follows a primary");
        streamDb = db;
        if (!keepsBytes()) {
            cursorToOffset += length;
            return;
        }
        if (buffer.hasMemoryAddress()) {
            append(buffer.memoryAddress() + index, length);
        } else if (buffer.hasArray()) {
            append(buffer.array(), buffer.arrayOffset() + index, length);
        } else {
            byte[] copy = new byte[length];
            buffer.getBytes(index, copy);
            append(copy, 0, length);
        }
    }

    /// Restarts the log at `offset` with no content: after a full sync, or when the offset was restored from a dump. Every reader
    /// is overrun. A backlog stays enabled.
    public void resetTo(long offset, int db) {
        Invariant.check(!inUnit && openBulks == 0, "no command is open");
        for (LogReader reader : readers) {
            reader.overrunNow();
        }
        releaseChunks();
        cursorToOffset = offset;
        backlogStart = offset;
        controlTo = -1;
        published = offset;
        unpublishedWrites = 0;
        streamDb = db;
        if (keepsBytes()) {
            addChunk(offset);
        }
        for (LogReader reader : readers) {
            reader.wake();
        }
    }

    /// Same as [#resetTo], but keeps its readers if it is at that offset already.
    void startAt(long offset, int db) {
        if (offset() == offset) {
            streamDb = db;
        } else {
            resetTo(offset, db);
        }
    }

    // ---- Offsets and backlog ----

    /// {@return `master_repl_offset`: bytes of the stream produced or applied so far}
    public long offset() {
        return cursor + cursorToOffset;
    }

    /// {@return the offset after the last effect} Nothing has to wait for a PING that follows it.
    public long effectsOffset() {
        long offset = offset();
        return offset == controlTo ? controlFrom : offset;
    }

    /// {@return how far readers may read: everything that was written before the last [#publish()]}
    public long publishedOffset() {
        return published;
    }

    /// {@return how many writes of this node follow [#publishedOffset]} A unit counts as one.
    public long unpublishedWrites() {
        return unpublishedWrites;
    }

    /// {@return the database selected in the stream, or [#NO_DB]}
    public int streamDb() {
        return streamDb;
    }

    /// Makes the next effect begin with SELECT, whatever is selected, because a replica after a FULLRESYNC does not know the
    /// database. Must not be used on a replica.
    public void forceSelect() {
        Invariant.check(!following, "node is a primary");
        streamDb = NO_DB;
    }

    /// {@return whether a backlog is kept for partial syncs}
    public boolean backlogActive() {
        return backlogActive;
    }

    /// {@return `repl-backlog-size`}
    public long backlogBytes() {
        return backlogBytes;
    }

    /// {@return `repl_backlog_first_byte_offset`, or 0 without a backlog}
    public long backlogFirstByte() {
        return backlogActive ? keptFrom() + 1 : 0;
    }

    /// {@return `repl_backlog_histlen`} May exceed the configured size, because slow readers keep more, and the log
    /// drops only whole chunks.
    public long backlogHistoryBytes() {
        return backlogActive ? offset() - keptFrom() : 0;
    }

    /// {@return the offset at which the backlog was enabled, or the log was reset}
    public long backlogStart() {
        return backlogStart;
    }

    private long keptFrom() {
        return head == null ? offset() : Math.max(head.base, backlogStart);
    }

    /// Keeps a backlog from here on. Does nothing when there is one already.
    public void enableBacklog() {
        if (!backlogActive) {
            backlogActive = true;
            backlogStart = offset();
            updateActive();
        }
    }

    /// Adds the bytes before the offset to a backlog that has just been enabled.
    void prepend(byte[] earlier) {
        LogChunk oldest = head;
        if (oldest == null || oldest.base != offset()) {
            return;
        }
        for (int end = earlier.length; end > 0; end -= chunkBytes) {
            int count = Math.min(end, chunkBytes);
            LogChunk chunk = allocateChunk();
            Memory.copyIn(earlier, end - count, chunk.address + chunkBytes - count, count);
            chunk.base = oldest.base - chunkBytes;
            chunk.next = oldest;
            oldest = chunk;
        }
        head = oldest;
        backlogStart = offset() - earlier.length;
    }

    /// Stops keeping a backlog.
    public void dropBacklog() {
        backlogActive = false;
        updateActive();
        trim();
    }

    /// CONFIG SET repl-backlog-size. Keeps as much of the backlog as fits.
    public void resizeBacklog(long bytes) {
        backlogBytes = Math.max(bytes, BACKLOG_BYTES_MIN);
        trim();
    }

    /// Lets the backlog grow beyond [#backlogBytes] up to this size, while that memory is free.
    public void extendBacklog(long bytes) {
        extendedBacklogBytes = bytes;
        trim();
    }

    /// {@return the size of the backlog, with its extension}
    public long extendedBacklogBytes() {
        return Math.max(backlogBytes, extendedBacklogBytes);
    }

    // ---- Readers ----

    /// Lets readers lag up to [LogReaderLimit#borrowingBytes] while the node has free memory.
    public void borrowWhile(BooleanSupplier isFree) {
        hasFreeMemory = isFree;
    }

    /// {@return whether a lag beyond the log's share may stay in memory for now}
    public boolean mayBorrow(LogReaderLimit limit, long lagBytes, long keptBytes) {
        return !limit.overBorrowing(lagBytes, keptBytes) && hasFreeMemory.getAsBoolean();
    }

    /// Opens a reader at `offset`, which must still be in the log: `backlogFirstByte() - 1 <= offset <= offset()`.
    ///
    /// @param onAvailable called by [#publish()] when there is something to read, and when the reader is overrun
    public LogReader openReader(long offset, LogReaderLimit limit, Runnable onAvailable) {
        return openReader(offset, limit, false, onAvailable);
    }

    /// Opens a reader at the current offset that gets only effects, and no records that are meant for replicas, like PING.
    public LogReader openEffectsReader(LogReaderLimit limit, Runnable onAvailable) {
        return openReader(offset(), limit, true, onAvailable);
    }

    private LogReader openReader(
            long offset, LogReaderLimit limit, boolean effectsOnly, Runnable onAvailable) {
        Invariant.check(!inUnit && openBulks == 0, "no command is open");
        if (tail == null) {
            addChunk(offset());
        }
        LogChunk chunk = head;
        while (chunk != null && offset >= chunk.end() && chunk.next != null) {
            chunk = chunk.next;
        }
        if (chunk == null || offset < chunk.base || offset > offset()) {
            throw new IllegalArgumentException("offset " + offset + " is not in the log");
        }
        return add(new LogReader(this, chunk, offset, limit, effectsOnly, onAvailable));
    }

    LogReader add(LogReader reader) {
        LogReader[] more = Arrays.copyOf(readers, readers.length + 1);
        more[readers.length] = reader;
        readers = more;
        updateActive();
        return reader;
    }

    /// Lets readers see what was written. Called once per turn of the loop, before replies are sent.
    public void publish() {
        if (published != offset() && !abandoned) {
            Invariant.check(!inUnit && openBulks == 0, "no command is open");
            published = offset();
            unpublishedWrites = 0;
            for (LogReader reader : readers) {
                reader.wake();
            }
        }
    }

    /// Readers get nothing beyond what is published. For a node that ends in the middle of its
    /// work: the rest may be half a command or half a transaction, and no client got a reply for
    /// it.
    public void abandon() {
        abandoned = true;
        active = false;
    }

    /// Frees some of the spare chunks that were not needed; called at each tick.
    public void freeSpareChunks() {
        for (int i = Math.ceilDiv(idleSpares - SPARE_CHUNKS_MIN, FREED_SPARE_PART);
                i > 0 && !spare.isEmpty();
                i--) {
            spare.removeLast().bytes.release();
        }
        idleSpares = spare.size();
    }

    /// {@return native memory the log holds, spare chunks included}
    public long memoryBytes() {
        long kept = head == null || tail == null ? 0 : tail.end() - head.base;
        return kept + (long) spare.size() * chunkBytes;
    }

    /// Frees all memory. Slices that are still being sent keep theirs until they are released.
    @Override
    public void close() {
        for (LogReader reader : readers) {
            reader.overrunNow();
        }
        readers = new LogReader[0];
        backlogActive = false;
        updateActive();
        releaseChunks();
        for (LogChunk chunk : spare) {
            chunk.bytes.release();
        }
        spare.clear();
    }

    void remove(LogReader reader) {
        for (int i = 0; i < readers.length; i++) {
            if (readers[i] == reader) {
                LogReader[] fewer = Arrays.copyOf(readers, readers.length - 1);
                System.arraycopy(readers, i + 1, fewer, i, fewer.length - i);
                readers = fewer;
                updateActive();
                return;
            }
        }
    }

    // ---- Chunks ----

    private boolean keepsBytes() {
        return backlogActive || readers.length > 0;
    }

    private long keptBytesWanted() {
        return backlogActive ? extendedBacklogBytes() : 0;
    }

    private void updateActive() {
        active = keepsBytes() && !following && !abandoned;
        if (!keepsBytes()) {
            releaseChunks();
        } else if (tail == null) {
            addChunk(offset());
        }
    }

    private void releaseChunks() {
        long offset = offset();
        LogChunk chunk = head;
        head = null;
        tail = null;
        cursor = 0;
        cursorLimit = 0;
        cursorToOffset = offset;
        while (chunk != null) {
            LogChunk next = chunk.next;
            discard(chunk);
            chunk = next;
        }
    }

    private void addChunk(long base) {
        LogChunk chunk =
                !spare.isEmpty() && spare.getFirst().reusable()
                        ? spare.removeFirst()
                        : allocateChunk();
        idleSpares = Math.min(idleSpares, spare.size());
        chunk.base = base;
        if (tail == null) {
            head = chunk;
        } else {
            tail.next = chunk;
        }
        tail = chunk;
        cursor = chunk.address;
        cursorLimit = chunk.address + chunk.capacity();
        cursorToOffset = base - chunk.address;
    }

    private LogChunk allocateChunk() {
        try {
            return new LogChunk(memory.apply(chunkBytes));
        } catch (OutOfMemoryError e) {
            // This may be the middle of a command, of which readers would get only the first half.
            throw Invariant.broken("no memory for the log", e);
        }
    }

    private void discard(LogChunk chunk) {
        chunk.next = null;
        chunk.pins = 0;
        if (spare.size() == SPARE_CHUNKS_MAX) {
            chunk.bytes.release();
        } else if (chunk.reusable()) {
            spare.addFirst(chunk);
        } else {
            spare.addLast(chunk);
        }
    }

    private void roll() {
        addChunk(offset());
        for (LogReader reader : readers) {
            if (!reader.overrun() && reader.overHardLimit(offset(), keptBytesWanted())) {
                // The next publish wakes the reader, because an append must not run callbacks.
                reader.overrunNow();
            }
        }
        trim();
    }

    /// Drops chunks that are not needed any more, oldest first.
    void trim() {
        long keepFrom = offset() - keptBytesWanted();
        LogChunk oldest = head;
        while (oldest != null && oldest != tail && oldest.pins == 0 && oldest.end() <= keepFrom) {
            LogChunk next = oldest.next;
            head = next;
            discard(oldest);
            oldest = next;
        }
    }

    // ---- Bytes ----

    private void header(byte prefix, int number) {
        if (cursorLimit - cursor >= HEADER_BYTES_MAX) {
            cursor = putHeader(cursor, prefix, number);
        } else {
            byte[] digits = Integer.toString(number).getBytes(US_ASCII);
            header[0] = prefix;
            System.arraycopy(digits, 0, header, 1, digits.length);
            header[digits.length + 1] = '\r';
            header[digits.length + 2] = '\n';
            append(header, 0, digits.length + 3);
        }
    }

    /// Writes `<prefix><number>\r\n` and returns the address after it.
    private static long putHeader(long at, int prefix, int number) {
        if (number < 10) {
            Memory.putInt(at, prefix | ('0' + number) << 8 | CRLF << 16);
            return at + 4;
        }
        Memory.putByte(at, (byte) prefix);
        if (number < 100) {
            Memory.putInt(at + 1, ('0' + number / 10) | ('0' + number % 10) << 8 | CRLF << 16);
            return at + 5;
        }
        int digits = 3;
        for (long power = 1000; power <= number; power *= 10) {
            digits++;
        }
        int rest = number;
        for (int i = digits; i > 0; i--) {
            Memory.putByte(at + i, (byte) ('0' + rest % 10));
            rest /= 10;
        }
        Memory.putShort(at + 1 + digits, (short) CRLF);
        return at + 3 + digits;
    }

    private void appendCrlf() {
        if (cursorLimit - cursor >= 2) {
            Memory.putShort(cursor, (short) CRLF);
            cursor += 2;
        } else {
            header[0] = '\r';
            header[1] = '\n';
            append(header, 0, 2);
        }
    }

    private void append(byte[] source, int index, int length) {
        int done = 0;
        while (done < length) {
            if (cursor == cursorLimit) {
                roll();
            }
            int part = (int) Math.min(length - done, cursorLimit - cursor);
            Memory.copyIn(source, index + done, cursor, part);
            cursor += part;
            done += part;
        }
    }

    private void append(long address, int length) {
        int done = 0;
        while (done < length) {
            if (cursor == cursorLimit) {
                roll();
            }
            int part = (int) Math.min(length - done, cursorLimit - cursor);
            Memory.copy(address + done, cursor, part);
            cursor += part;
            done += part;
        }
    }
}
