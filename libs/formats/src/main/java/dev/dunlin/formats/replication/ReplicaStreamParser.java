// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

/// Splits a primary's command stream into commands and transactions, and knows exactly which bytes have been applied.
///
/// - Only RESP arrays of bulk strings are accepted. Anything else is a [ProtocolViolation], after which the data received from
///   this primary cannot be trusted. Empty lines between commands are skipped, and counted with the next command.
/// - A transaction is held back until its EXEC has arrived, and is then passed on as a whole, so
///   [#appliedOffset()] is never inside one.
/// - As on Redis's primary link, bulk lengths have no limit of their own. The bytes held for one command or transaction are
///   limited (`heldBytesMax`), and the arguments of a command if [#limitArguments] is called.
///
/// Thread: the node's loop.
public final class ReplicaStreamParser implements AutoCloseable {
    /// Default limit for the bytes held for one command or transaction.
    public static final int HELD_BYTES_MAX = 1 << 30;

    private static final int NUMBER_DIGITS_MAX = 18;
    private static final int NOTHING = -1;

    /// How many bytes are added to a held command at least, if its end is not known.
    private static final int STEP_BYTES_MIN = 256;

    /// The most memory that is taken for an argument before it has arrived.
    private static final int RESERVED_BYTES_MAX = 4 << 20;

    /// Receives the commands. All calls come from within [#feed(ByteBuf)].
    public interface Handler {
        /// These bytes begin with a command, and will be parsed next. The handler may prefetch what the first of their commands need.
        ///
        /// @return how many of the bytes it has looked at
        default int onAhead(long address, int bytes) {
            return bytes;
        }

        /// One command, alone or inside a transaction.
        void onCommand(ReplicatedCommand command);

        /// MULTI: the commands until [#onTransactionEnd()] belong together and follow at once.
        default void onTransactionStart() {}

        /// EXEC.
        default void onTransactionEnd() {}

        /// All commands passed on so far have been applied. They were exactly these bytes of the stream.
        void onApplied(ByteBuf buffer, int index, int length);
    }

    private final Handler handler;
    private final int heldBytesMax;
    private final ReplicatedCommand command = new ReplicatedCommand();
    private ByteBuf held = Unpooled.EMPTY_BUFFER;
    private long applied;
    private long argumentsMax = Long.MAX_VALUE;

    /// The stream offset up to which the handler has looked ahead.
    private long aheadTo;

    /// Address of the first byte of the buffer that is being parsed, or 0 if it has none. Reading by address saves Netty's checks.
    private long address;

    // Positions below are relative to the first byte which is not applied yet.
    /// Next byte to look at.
    private int at;

    /// Arguments still to come in the command being read, or NOTHING between commands.
    private long argumentsLeft = NOTHING;

    /// Length of the bulk being read, or NOTHING before its `$` line.
    private int bulkBytes = NOTHING;

    /// Where the commands of an open transaction begin (after MULTI), or NOTHING.
    private int transactionBody = NOTHING;

    /// Where the command being read begins.
    private int commandStart;

    /// @param appliedOffset offset of the stream before the first byte that will be fed
    public ReplicaStreamParser(long appliedOffset, int heldBytesMax, Handler handler) {
        this.applied = appliedOffset;
        this.heldBytesMax = heldBytesMax;
        this.handler = handler;
    }

    /// Refuses commands with more arguments, because each takes room on the Java heap.
    public void limitArguments(long count) {
        argumentsMax = count;
    }

    /// {@return offset after the last byte that was applied, which ACK and the next PSYNC refer to}
    public long appliedOffset() {
        return applied;
    }

    /// {@return offset after the last byte received}
    public long receivedOffset() {
        return applied + held.readableBytes();
    }

    /// Reads all of `in`, and passes on the commands that are complete. The caller keeps ownership of `in`.
    ///
    /// @throws ProtocolViolation when the stream cannot be understood; the parser must not be fed again
    public void feed(ByteBuf in) throws ProtocolViolation {
        while (held.isReadable() && in.isReadable()) {
            complete(in);
        }
        if (in.isReadable()) {
            parse(in);
            hold(in, in.readableBytes());
        }
    }

    /// Adds bytes to the held command. Those after its end are left in `in`, where they need no copy.
    private void complete(ByteBuf in) throws ProtocolViolation {
        long wanted = bulkBytes == NOTHING ? 0 : missingBytes();
        int step =
                (int)
                        Math.min(
                                in.readableBytes(),
                                wanted
                                        + Math.clamp(
                                                held.readableBytes(),
                                                STEP_BYTES_MIN,
                                                4L * STEP_BYTES_MIN));
        hold(in, step);
        long before = applied;
        parse(held);
        if (applied != before) {
            in.readerIndex(in.readerIndex() - held.readableBytes());
            close();
        }
    }

    /// {@return how many bytes of the argument that is being read have not been held yet}
    private long missingBytes() {
        return Math.max(0, at + (long) bulkBytes + 2 - held.readableBytes());
    }

    /// Releases the bytes that are held.
    @Override
    public void close() {
        held.release();
        held = Unpooled.EMPTY_BUFFER;
    }

    private void hold(ByteBuf in, int bytes) throws ProtocolViolation {
        if (bytes == 0) {
            return;
        }
        if (held.readableBytes() > heldBytesMax - bytes) {
            throw new ProtocolViolation("command or transaction of more than " + heldBytesMax);
        }
        if (held.capacity() == 0) {
            long expected = bulkBytes == NOTHING ? 0 : Math.min(missingBytes(), RESERVED_BYTES_MAX);
            held =
                    PooledByteBufAllocator.DEFAULT.directBuffer(
                            (int) Math.max(bytes, expected) + 8 * STEP_BYTES_MIN);
        }
        held.writeBytes(in, bytes);
    }

    private void parse(ByteBuf in) throws ProtocolViolation {
        address = in.hasMemoryAddress() ? in.memoryAddress() : 0;
        while (true) {
            if (applied >= aheadTo && at == 0 && address != 0 && in.isReadable()) {
                aheadTo = applied + handler.onAhead(address + in.readerIndex(), in.readableBytes());
            }
            if (argumentsLeft == NOTHING && !readCommandLine(in)) {
                return;
            }
            while (argumentsLeft > 0) {
                if (bulkBytes == NOTHING && !readBulkLine(in)) {
                    return;
                }
                if (in.readableBytes() - at < bulkBytes + 2L) {
                    return;
                }
                command.add(at, bulkBytes);
                at += bulkBytes;
                if (byteAt(in, at) != '\r' || byteAt(in, at + 1) != '\n') {
                    throw new ProtocolViolation("argument is not followed by a line end");
                }
                at += 2;
                bulkBytes = NOTHING;
                argumentsLeft--;
            }
            argumentsLeft = NOTHING;
            onCommand(in);
        }
    }

    /// Reads `*<count>`; skips empty lines before it.
    private boolean readCommandLine(ByteBuf in) throws ProtocolViolation {
        while (true) {
            if (in.readableBytes() - at < 1) {
                return false;
            }
            byte first = byteAt(in, at);
            if (first == '\n') {
                at++;
                continue;
            }
            if (first == '\r') {
                if (in.readableBytes() - at < 2) {
                    return false;
                }
                if (byteAt(in, at + 1) != '\n') {
                    throw new ProtocolViolation("inline command from the primary");
                }
                at += 2;
                continue;
            }
            if (first != '*') {
                throw new ProtocolViolation("inline command from the primary");
            }
            int start = at;
            long count = readNumberLine(in);
            if (count == NOTHING) {
                return false;
            }
            if (count == 0) {
                // An empty array is not a command; it counts like an empty line.
                continue;
            }
            if (count > argumentsMax) {
                throw new ProtocolViolation(
                        "command of " + count + " arguments is too much for the Java heap");
            }
            commandStart = start;
            command.clear();
            argumentsLeft = count;
            return true;
        }
    }

    private boolean readBulkLine(ByteBuf in) throws ProtocolViolation {
        if (in.readableBytes() - at < 1) {
            return false;
        }
        if (byteAt(in, at) != '$') {
            throw new ProtocolViolation("expected '$' before an argument");
        }
        long bytes = readNumberLine(in);
        if (bytes == NOTHING) {
            return false;
        }
        if (bytes > heldBytesMax) {
            throw new ProtocolViolation("argument of " + bytes + " bytes");
        }
        bulkBytes = (int) bytes;
        return true;
    }

    /// Reads `<prefix><decimal>\r\n` at the position and moves past it. Returns NOTHING when it is not complete yet.
    private long readNumberLine(ByteBuf in) throws ProtocolViolation {
        long number = 0;
        int position = at + 1;
        int end = in.readableBytes();
        while (position < end) {
            byte b = byteAt(in, position);
            if (b == '\r') {
                if (position == at + 1) {
                    throw new ProtocolViolation("line without a number");
                }
                if (position + 1 == end) {
                    return NOTHING;
                }
                if (byteAt(in, position + 1) != '\n') {
                    throw new ProtocolViolation("number is not followed by a line end");
                }
                at = position + 2;
                return number;
            }
            if (b < '0' || b > '9' || position - at > NUMBER_DIGITS_MAX) {
                throw new ProtocolViolation("not a count or length");
            }
            number = number * 10 + (b - '0');
            position++;
        }
        return NOTHING;
    }

    private void onCommand(ByteBuf in) {
        int start = in.readerIndex();
        command.locate(in, start);
        if (transactionBody == NOTHING) {
            if (isWord("multi")) {
                transactionBody = at;
                return;
            }
            handler.onCommand(command);
        } else {
            if (!isWord("exec")) {
                return;
            }
            int body = transactionBody;
            transactionBody = NOTHING;
            giveTransaction(in, start, body, commandStart);
        }
        int length = at;
        applied += length;
        at = 0;
        in.readerIndex(start + length);
        handler.onApplied(in, start, length);
    }

    /// Passes on the commands between MULTI and EXEC. They are parsed a second time, and are known to be well-formed by now.
    private void giveTransaction(ByteBuf in, int start, int body, int exec) {
        handler.onTransactionStart();
        int position = start + body;
        while (position < start + exec) {
            byte first = in.getByte(position);
            if (first != '*') {
                position++;
                continue;
            }
            command.clear();
            command.locate(in, start);
            int lineEnd = lineEnd(in, position);
            int count = knownNumber(in, position + 1, lineEnd);
            position = lineEnd + 2;
            for (int i = 0; i < count; i++) {
                lineEnd = lineEnd(in, position);
                int bytes = knownNumber(in, position + 1, lineEnd);
                command.add(lineEnd + 2 - start, bytes);
                position = lineEnd + 2 + bytes + 2;
            }
            if (count > 0) {
                handler.onCommand(command);
            }
        }
        handler.onTransactionEnd();
    }

    private static int lineEnd(ByteBuf in, int from) {
        int position = from;
        while (in.getByte(position) != '\r') {
            position++;
        }
        return position;
    }

    private static int knownNumber(ByteBuf in, int from, int to) {
        int number = 0;
        for (int i = from; i < to; i++) {
            number = number * 10 + (in.getByte(i) - '0');
        }
        return number;
    }

    private boolean isWord(String word) {
        return command.argumentCount() == 1 && command.is(0, word);
    }

    private byte byteAt(ByteBuf in, int relative) {
        int index = in.readerIndex() + relative;
        return address == 0 ? in.getByte(index) : Memory.getByte(address + index);
    }
}
