// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs the commands that were received in one turn of the loop, after all readable sockets have been read.
///
/// ```
/// turn:  read a | read b | read c | parse a b c, touch their memory, run a b c | log to its readers | send a, send b, send c
/// ```
///
/// Why not each at once: a client that does not pipeline sends one command per turn, and that command alone would wait for the
/// memory that it needs. The commands of two hundred such clients together are a batch, just like a pipeline.
///
/// Their bytes are copied into one buffer, so the receive buffer is free for the next socket. A long read is run in place instead, after
/// those that came before it. A script can only run in a task, so it and all later reads of the turn are deferred to that.
///
/// Thread: owned by the node's loop.
final class TurnReads {
    /// What [#copy] returns for a long read, or when the buffer is full.
    static final long NO_ROOM = 0;

    /// A read of more bytes than this is a pipeline, and large enough for a batch of its own.
    private static final int FIRST_READ_BYTES_MAX = 2048;

    /// Behind others, copying so much costs less than ending their batch early.
    private static final int READ_BYTES_MAX = 16 * 1024;

    private static final int BYTES_MIN = 16 * 1024;
    private static final int BYTES_MAX = 1 << 20;

    /// It doubles after a turn that has filled it. The garbage collector frees it.
    private ByteBuf bytes = allocate(BYTES_MIN);

    private int usedBytes;
    private boolean wasFull;
    private boolean scheduled;
    private boolean isRunning;

    /// Whether a script waits for the task.
    private boolean deferring;

    private final NodeLoop loop;
    private final Consumer<List<ClientConnection>> processor;
    private final Runnable run;
    private List<ClientConnection> waiting = new ArrayList<>();
    private List<ClientConnection> running = new ArrayList<>();

    /// @param processor runs what the connections have received
    TurnReads(NodeLoop loop, Consumer<List<ClientConnection>> processor) {
        this.loop = loop;
        this.processor = processor;
        this.run = loop.reusable(this::runInTask);
    }

    private static ByteBuf allocate(int capacity) {
        return Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(capacity));
    }

    /// {@return the address of a copy that is valid until the connections of [#add] have run, or [#NO_ROOM]}
    long copy(long address, int count) {
        if (count > (waiting.isEmpty() ? FIRST_READ_BYTES_MAX : READ_BYTES_MAX)) {
            return NO_ROOM;
        }
        if (count > bytes.capacity() - usedBytes) {
            wasFull = true;
            return NO_ROOM;
        }
        long copy = bytes.memoryAddress() + usedBytes;
        Memory.copy(address, copy, count);
        usedBytes += count;
        return copy;
    }

    /// Remembers a connection with received bytes that were not parsed yet.
    void add(ClientConnection connection) {
        if (!scheduled) {
            scheduled = true;
            loop.submit(run);
        }
        waiting.add(connection);
    }

    /// Runs what was read earlier in this turn, as far as that is possible now.
    void runEarlier() {
        if (!waiting.isEmpty() && !deferring && !isRunning) {
            run();
        }
    }

    /// Notes that the next command is a script, which has to wait for the task. Its connection must be added.
    void deferScript() {
        deferring = true;
    }

    /// {@return whether commands would overtake a script if they ran now}
    boolean isDeferring() {
        return deferring;
    }

    private void runInTask() {
        scheduled = false;
        deferring = false;
        run();
    }

    private void run() {
        List<ClientConnection> all = waiting;
        waiting = running;
        running = all;
        isRunning = true;
        try {
            processor.accept(all);
        } finally {
            isRunning = false;
            all.clear();
        }
        if (waiting.isEmpty()) {
            usedBytes = 0;
            if (wasFull && bytes.capacity() < BYTES_MAX) {
                bytes = allocate(2 * bytes.capacity());
            }
            wasFull = false;
        }
    }
}
