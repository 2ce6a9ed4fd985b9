// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.os;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLEngine;

/// The TLS of one connection of a [Poller].
///
/// Thread: the poller's.
final class TlsStream {
    /// Several records, but less than callers have room for: the kernel reports no input for what is left here.
    private static final int BUFFER_BYTES = 64 * 1024;

    private static final long HANDSHAKE_MAX_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long RETRY_NANOS = 50_000;

    private final Poller poller;
    private final int fd;
    private final SSLEngine engine;
    private final ByteBuffer incoming;
    private final ByteBuffer outgoing;

    /// How many of the caller's bytes `outgoing` holds.
    private int wrappedBytes;

    TlsStream(Poller poller, int fd, SSLEngine engine) {
        this.poller = poller;
        this.fd = fd;
        this.engine = engine;
        incoming = poller.allocate(BUFFER_BYTES).asByteBuffer();
        outgoing = poller.allocate(BUFFER_BYTES).asByteBuffer().flip();
    }

    void shakeHands() throws IOException {
        long deadline = System.nanoTime() + HANDSHAKE_MAX_NANOS;
        MemorySegment unused = MemorySegment.ofArray(new byte[BUFFER_BYTES]);
        engine.beginHandshake();
        while (System.nanoTime() - deadline < 0) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> send(unused.asSlice(0, 0));
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    LockSupport.parkNanos(RETRY_NANOS);
                    receive(unused);
                }
                case FINISHED, NOT_HANDSHAKING -> {
                    return;
                }
            }
        }
        throw new IOException("the server has not completed a TLS handshake in 60 s");
    }

    /// As [Poller#send]. After [Poller#WOULD_BLOCK], the same bytes must be offered again.
    int send(MemorySegment data) throws IOException {
        if (!outgoing.hasRemaining()) {
            wrappedBytes = engine.wrap(data.asByteBuffer(), outgoing.clear()).bytesConsumed();
            outgoing.flip();
        }
        int sent = poller.sendRaw(fd, MemorySegment.ofBuffer(outgoing), outgoing.remaining());
        outgoing.position(outgoing.position() + Math.max(0, sent));
        return outgoing.hasRemaining() ? Poller.WOULD_BLOCK : wrappedBytes;
    }

    /// As [Poller#receive].
    int receive(MemorySegment into) throws IOException {
        int received = poller.receiveRaw(fd, MemorySegment.ofBuffer(incoming));
        incoming.position(incoming.position() + Math.max(0, received)).flip();
        ByteBuffer plain = into.asByteBuffer();
        // After a task, the engine continues a handshake without new bytes.
        boolean progress;
        do {
            progress = engine.unwrap(incoming, plain).bytesConsumed() > 0;
        } while (progress && incoming.hasRemaining());
        incoming.compact();
        return plain.position() == 0 ? Poller.WOULD_BLOCK : plain.position();
    }
}
