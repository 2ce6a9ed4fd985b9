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
/// Their bytes are copied into one buffer, so the receive buffer is free for the next socket.
///
/// Thread: owned by the node's loop.
final class TurnReads {
    /// What [#copy] returns when the buffer is full.
    static final long NO_ROOM = 0;

    private static final int BYTES_MIN = 16 * 1024;
    private static final int BYTES_MAX = 1 << 20;

    /// It doubles after a turn that has filled it. The garbage collector frees it.
    private ByteBuf bytes = allocate(BYTES_MIN);

    private int usedBytes;
    private boolean wasFull;

    private final NodeLoop loop;
    private final Consumer<List<ClientConnection>> processor;
    private final Runnable run;
    private List<ClientConnection> waiting = new ArrayList<>();
    private List<ClientConnection> running = new ArrayList<>();

    /// @param processor runs what the connections have received
    TurnReads(NodeLoop loop, Consumer<List<ClientConnection>> processor) {
        this.loop = loop;
        this.processor = processor;
        this.run = loop.reusable(this::run);
    }

    private static ByteBuf allocate(int capacity) {
        return Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(capacity));
    }

    /// {@return the address of a copy that is valid until the connections of [#add] have run, or [#NO_ROOM]}
    long copy(long address, int count) {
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
        if (waiting.isEmpty()) {
            loop.submit(run);
        }
        waiting.add(connection);
    }

    private void run() {
        List<ClientConnection> all = waiting;
        waiting = running;
        running = all;
        try {
            processor.accept(all);
        } finally {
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
