// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.replication.primary.ReplicaSession;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/// A socket with the kernel's buffers, between a real [ClientConnection] and a [SimulatedClient].
final class SimulatedSocket implements ClientSocket {
    /// What the kernel buffers in each direction.
    static final int KERNEL_BYTES = 128 << 10;

    private static final int READS_MAX = 4;

    private final SimulatedClient peer;
    private final SimulatedNode node;
    private final ArrayDeque<ByteBuf> unsent = new ArrayDeque<>();
    private long unsentBytes;

    /// As with Netty, a buffer counts whole until all of it is sent.
    private long pendingBytes;

    private long memoryBytes;

    /// What the kernel has taken and the client has not read.
    private long kernelBytes;

    /// What the client will still read in this step.
    private long appetiteBytes;

    private boolean isReading = true;
    private boolean closesWhenSent;
    private boolean isClosed;

    /// Whether it was closed before the kernel had taken all bytes.
    boolean hasDroppedBytes;

    SimulatedSocket(SimulatedClient peer, SimulatedNode node) {
        this.peer = peer;
        this.node = node;
    }

    /// Lets the client read so many bytes in this step.
    void drain(long bytes) {
        appetiteBytes = bytes;
        flush();
    }

    boolean hasUnreadBytes() {
        return unsentBytes + kernelBytes > 0;
    }

    /// Reads as `DirectReceive` does, or as Netty does with other transports and beside a slow script.
    void poll(ClientConnection connection) {
        int reads = 0;
        while (isReading && !isClosed && peer.availableBytes() > 0 && reads++ < READS_MAX) {
            int bytesMax =
                    connection.isBesideScript() || !node.usesEpoll
                            ? Math.max(8 << 10, node.parts.pressure.readBytesMax())
                            : connection.reads().bytesMax();
            int bytes = peer.receive(node.receiveBuffer, bytesMax);
            connection.onReceived(node.receiveBuffer.memoryAddress(), bytes);
        }
        if (reads > 0) {
            connection.onReadComplete();
        }
    }

    @Override
    public void reading(boolean on) {
        isReading = on;
    }

    @Override
    public boolean isReading() {
        return isReading;
    }

    @Override
    public boolean isInHandshake() {
        return false;
    }

    @Override
    public long encryptedBytes() {
        return 0;
    }

    @Override
    public boolean trySend(ByteBuf bytes) {
        if (!unsent.isEmpty() || bytes.readableBytes() > freeBytes()) {
            return false;
        }
        write(bytes);
        flush();
        return true;
    }

    @Override
    public void write(ByteBuf bytes) {
        peer.onWritten(bytes);
        unsent.add(bytes);
        unsentBytes += bytes.readableBytes();
        pendingBytes += bytes.writerIndex();
        memoryBytes += bytes.capacity();
    }

    private long freeBytes() {
        return KERNEL_BYTES - kernelBytes + appetiteBytes;
    }

    @Override
    public void flush() {
        while (!unsent.isEmpty() && freeBytes() > 0) {
            ByteBuf first = unsent.element();
            int bytes = (int) Math.min(first.readableBytes(), freeBytes());
            first.skipBytes(bytes);
            unsentBytes -= bytes;
            kernelBytes += bytes;
            if (!first.isReadable()) {
                releaseFirst();
                node.parts.pressure.queue().mayHaveRoom();
            }
        }
        long readBytes = Math.min(kernelBytes, appetiteBytes);
        kernelBytes -= readBytes;
        appetiteBytes -= readBytes;
        if (closesWhenSent && unsent.isEmpty() && !isClosed) {
            peer.connection.onClosed();
        }
    }

    private void releaseFirst() {
        ByteBuf first = unsent.remove();
        pendingBytes -= first.writerIndex();
        memoryBytes -= first.capacity();
        first.release();
    }

    @Override
    public boolean takesPieces() {
        return false;
    }

    @Override
    public long sendPieces(long pieces, int count) {
        return 0;
    }

    @Override
    public long unsentBytes() {
        return unsentBytes;
    }

    @Override
    public long pendingBytes() {
        return pendingBytes;
    }

    @Override
    public long memoryBytes() {
        return memoryBytes;
    }

    @Override
    public void stream(ByteBuf bytes, Runnable onSent) {
        throw new UnsupportedOperationException("no client is a replica");
    }

    @Override
    public ReplicaSession newReplicaSession() {
        throw new UnsupportedOperationException("no client is a replica");
    }

    @Override
    public boolean closeWhenSent() {
        closesWhenSent = true;
        flush();
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        hasDroppedBytes |= !unsent.isEmpty();
        while (!unsent.isEmpty()) {
            releaseFirst();
        }
        unsentBytes = 0;
        peer.onClosed();
    }
}
