// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.loop.TurnLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The connections that have something to run: they have received requests, or a wait of theirs has ended. Commands of clients begin
/// only here, and never while another is running. [BusyClients] is the one exception.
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
final class ReadyClients {
    /// What [#copy] returns for a long read, when the buffer is full, or while commands are running.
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

    /// Whether a slow script is serving the sockets. It may have come from the primary, and not from here.
    private boolean isSuspended;

    /// Whether a script waits for the task.
    private boolean deferring;

    private final TurnLoop loop;
    private final Consumer<List<ClientConnection>> processor;
    private final Runnable run;
    private List<ClientConnection> waiting = new ArrayList<>();
    private List<ClientConnection> running = new ArrayList<>();

    /// @param processor runs what the connections have received
    ReadyClients(TurnLoop loop, Consumer<List<ClientConnection>> processor) {
        this.loop = loop;
        this.processor = processor;
        this.run = loop.reusable(this::runInTask);
    }

    private static ByteBuf allocate(int capacity) {
        return Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(capacity));
    }

    /// {@return the address of a copy that is valid until the connections of [#add] have run, or [#NO_ROOM]}
    long copy(long address, int count) {
        if (count > (waiting.isEmpty() ? FIRST_READ_BYTES_MAX : READ_BYTES_MAX)
                || isRunning
                || isSuspended) {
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

    /// Adds a connection. It must not be added again before it has been taken.
    void add(ClientConnection connection) {
        if (!scheduled) {
            scheduled = true;
            loop.submit(run);
        }
        waiting.add(connection);
    }

    boolean isSuspended() {
        return isSuspended;
    }

    void suspend(boolean suspended) {
        isSuspended = suspended;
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
        run();
    }

    private boolean mayRun() {
        if (isRunning || isSuspended || (deferring && !loop.isInTask())) {
            return false;
        }
        deferring = false;
        return true;
    }

    /// Runs the connections that are ready, if that is possible now. Otherwise the task does it.
    void run() {
        if (waiting.isEmpty() || !mayRun()) {
            return;
        }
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
        // Each connection has run or kept what it had borrowed.
        usedBytes = 0;
        if (wasFull && bytes.capacity() < BYTES_MAX) {
            bytes = allocate(2 * bytes.capacity());
        }
        wasFull = false;
    }

    /// Runs a connection whose bytes are still in the receive buffer. {@return false if that is not possible now}
    boolean runAlone(ClientConnection connection) {
        if (!mayRun()) {
            return false;
        }
        isRunning = true;
        try {
            connection.run();
        } finally {
            isRunning = false;
        }
        return true;
    }
}
