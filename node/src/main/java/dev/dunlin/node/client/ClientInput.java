// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.pressure.RequestRoom.INCOMPLETE_BYTES_MIN;
import static java.util.Objects.requireNonNull;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.pressure.RequestRoom;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RequestParser;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// The bytes that a client has sent and that no command has consumed yet.
///
/// ```
/// EMPTY -> BORROWED -> KEPT        any state -> CLOSED
/// EMPTY <-> KEPT                   BORROWED or KEPT -> RUNNING -> the same state, or EMPTY
/// ```
///
/// Usual requests are borrowed, run, and leave nothing, so an idle connection has no buffer.
///
/// Thread: owned by the node's loop.
final class ClientInput {
    private enum State {
        EMPTY,
        /// The bytes are in the receive buffer or with [ReadyClients], and must run or be kept before that memory is used again.
        BORROWED,
        /// They are in `kept`: the beginning of a request, or requests that may not run yet.
        KEPT,
        /// The arguments of commands point into them, so they must neither move nor be freed.
        RUNNING,
        CLOSED;

        boolean mayBecome(State next) {
            return switch (next) {
                case EMPTY, KEPT -> this != CLOSED;
                case BORROWED -> this == EMPTY || this == RUNNING;
                case RUNNING -> this == BORROWED || this == KEPT;
                case CLOSED -> true;
            };
        }
    }

    /// `kept` is replaced when it is so many times larger than what remains in it.
    private static final int OVERSIZE = 4;

    private final RequestParser parser = new RequestParser();
    private final ClientMemory memory;
    private final BackPressure pressure;
    private State state = State.EMPTY;

    /// The addresses of the bytes, while they are borrowed or running.
    private long from;

    private long to;
    private @Nullable ByteBuf kept;

    /// What has arrived during a slow script of this client.
    private @Nullable ByteBuf later;

    ClientInput(ClientMemory memory, BackPressure pressure) {
        this.memory = memory;
        this.pressure = pressure;
    }

    private void become(State next) {
        Invariant.check(state.mayBecome(next), "input changes its state in order");
        Invariant.check(
                next == State.RUNNING
                        || next == State.CLOSED
                        || (later == null && (kept != null) == (next == State.KEPT)),
                "only kept input has a buffer");
        state = next;
    }

    RequestParser parser() {
        return parser;
    }

    boolean isEmpty() {
        return state == State.EMPTY;
    }

    boolean isBorrowed() {
        return state == State.BORROWED;
    }

    boolean isKept() {
        return state == State.KEPT;
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    /// {@return whether parsing could find a request}
    boolean mayHaveRequest() {
        return isBorrowed() || (isKept() && bytes() >= parser.bytesNeeded());
    }

    long from() {
        return from;
    }

    long to() {
        return to;
    }

    void borrow(long address, int bytes) {
        Invariant.check(isEmpty(), "borrowed bytes overtake no others");
        from = address;
        to = address + bytes;
        become(State.BORROWED);
    }

    /// Copies the borrowed bytes.
    ///
    /// @param capacityMin room for what will complete them
    void keep(int capacityMin) {
        Invariant.check(isBorrowed(), "only borrowed bytes are copied");
        kept = copy(from, (int) (to - from), capacityMin);
        memory.grew(kept.capacity());
        become(State.KEPT);
    }

    /// Copies bytes behind those that are kept or running.
    void append(long address, int bytes) {
        if (isRunning()) {
            later = append(later, address, bytes);
        } else {
            Invariant.check(isKept() || isEmpty(), "bytes stay in order");
            kept = append(kept, address, bytes);
            become(State.KEPT);
        }
    }

    private ByteBuf append(@Nullable ByteBuf buffer, long address, int bytes) {
        if (buffer == null) {
            memory.grew(bytes);
            return copy(address, bytes, 0);
        }
        if (buffer.readerIndex() > 0 && buffer.writableBytes() < bytes) {
            buffer.discardReadBytes();
        }
        if (buffer.writableBytes() >= bytes) {
            return write(buffer, address, bytes);
        }
        memory.grew(bytes);
        int capacity = RequestRoom.forReceived((long) buffer.readableBytes() + bytes);
        return write(memory.grow(buffer, capacity), address, bytes);
    }

    /// Makes the buffer of the kept bytes so large, unless it is larger.
    void reserve(int capacity) {
        Invariant.check(isKept(), "running bytes do not move");
        ByteBuf buffer = requireNonNull(kept);
        if (capacity > buffer.capacity()) {
            kept = memory.grow(buffer, capacity);
        }
    }

    /// Fixes the bytes between [#from] and [#to] in memory, until [#endRun].
    void beginRun() {
        become(State.RUNNING);
        ByteBuf buffer = kept;
        if (buffer != null) {
            from = buffer.memoryAddress() + buffer.readerIndex();
            to = buffer.memoryAddress() + buffer.writerIndex();
        }
    }

    /// @param consumed the address after the last request that has run
    void endRun(long consumed) {
        if (state == State.CLOSED) {
            release();
            return;
        }
        Invariant.check(
                isRunning() && from <= consumed && consumed <= to, "commands consume their input");
        from = consumed;
        if (kept != null) {
            kept = remainder(kept);
        }
        ByteBuf arrived = later;
        later = null;
        become(kept != null ? State.KEPT : from < to ? State.BORROWED : State.EMPTY);
        if (arrived != null) {
            appendAndRelease(arrived);
        }
    }

    private void appendAndRelease(ByteBuf arrived) {
        if (isBorrowed()) {
            keep(0);
        }
        append(arrived.memoryAddress() + arrived.readerIndex(), arrived.readableBytes());
        arrived.release();
    }

    /// {@return a buffer with what remains of this one after a run, or null} Takes over `buffer`.
    private @Nullable ByteBuf remainder(ByteBuf buffer) {
        int bytes = (int) (to - from);
        if (bytes == 0) {
            buffer.release();
            return null;
        }
        buffer.readerIndex(buffer.writerIndex() - bytes);
        // While others wait for memory, the next request must ask for its buffer behind them.
        boolean yields = bytes <= ReplyWriter.SHORT_BYTES_MAX && !pressure.queue().isEmpty();
        long neededBytes =
                Math.max(INCOMPLETE_BYTES_MIN, Math.max(bytes, yields ? 0 : parser.bytesNeeded()));
        if (buffer.readerIndex() > 0 && neededBytes < buffer.capacity() / (yields ? 1 : OVERSIZE)) {
            ByteBuf smaller = copy(from, bytes, (int) neededBytes);
            buffer.release();
            return smaller;
        }
        return buffer.readerIndex() > buffer.capacity() / 2 ? buffer.discardReadBytes() : buffer;
    }

    /// Drops the bytes, and takes no more. Running bytes are freed by [#endRun].
    void close() {
        if (state != State.RUNNING && state != State.CLOSED) {
            release();
        }
        become(State.CLOSED);
    }

    private void release() {
        if (kept != null) {
            kept.release();
            kept = null;
        }
        if (later != null) {
            later.release();
            later = null;
        }
    }

    /// {@return the bytes in the connection's own buffers}
    int bytes() {
        return (kept == null ? 0 : kept.readableBytes()) + laterBytes();
    }

    /// {@return the part of those that no command is using}
    int waitingBytes() {
        return isRunning() ? laterBytes() : bytes();
    }

    private int laterBytes() {
        return later == null ? 0 : later.readableBytes();
    }

    /// {@return the size of those buffers}
    int capacity() {
        return (kept == null ? 0 : kept.capacity()) + (later == null ? 0 : later.capacity());
    }

    private static ByteBuf copy(long address, int bytes, int capacityMin) {
        return write(BufferMemory.required(Math.max(bytes, capacityMin)), address, bytes);
    }

    private static ByteBuf write(ByteBuf target, long address, int bytes) {
        int at = target.writerIndex();
        target.writerIndex(at + bytes);
        Memory.copy(address, target.memoryAddress() + at, bytes);
        return target;
    }
}
