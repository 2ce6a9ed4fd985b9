// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/// The TLS of a [ScratchClient]. It uses the same kind of engine as the node, because the JDK's sockets would give the compilers
/// a second implementation to work on.
///
/// Thread: one owner.
final class ScratchTls implements AutoCloseable {
    /// Room for the largest record.
    static final int RECORD_BYTES = 17 << 10;

    private final Socket socket;
    private final SSLEngine engine;
    private final ByteBuffer incoming = ByteBuffer.allocate(RECORD_BYTES).flip();
    private final ByteBuffer outgoing = ByteBuffer.allocate(RECORD_BYTES);

    ScratchTls(Socket socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
    }

    /// @param scratch at least [#RECORD_BYTES]
    void handshake(byte[] scratch) throws IOException {
        engine.beginHandshake();
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_WRAP -> wrap(ByteBuffer.allocate(0));
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> unwrap(scratch);
                case NEED_TASK -> engine.getDelegatedTask().run();
                case FINISHED, NOT_HANDSHAKING -> {
                    return;
                }
            }
        }
    }

    void write(byte[] bytes) throws IOException {
        ByteBuffer plain = ByteBuffer.wrap(bytes);
        while (plain.hasRemaining()) {
            wrap(plain);
        }
    }

    /// {@return how many bytes were read, at least one}
    ///
    /// @param into at least [#RECORD_BYTES]
    int read(byte[] into) throws IOException {
        int bytes;
        do {
            bytes = unwrap(into);
        } while (bytes == 0);
        return bytes;
    }

    private void wrap(ByteBuffer plain) throws IOException {
        requireOk(engine.wrap(plain, outgoing.clear()));
        socket.getOutputStream().write(outgoing.array(), 0, outgoing.position());
    }

    private int unwrap(byte[] into) throws IOException {
        while (true) {
            if (incoming.hasRemaining()) {
                SSLEngineResult result = engine.unwrap(incoming, ByteBuffer.wrap(into));
                if (result.getStatus() != Status.BUFFER_UNDERFLOW) {
                    requireOk(result);
                    return result.bytesProduced();
                }
            }
            int kept = incoming.compact().position();
            int bytes = socket.getInputStream().read(incoming.array(), kept, incoming.remaining());
            if (bytes <= 0) {
                throw new EOFException("the node closed the connection");
            }
            incoming.position(0).limit(kept + bytes);
        }
    }

    private static void requireOk(SSLEngineResult result) throws SSLException {
        if (result.getStatus() != Status.OK) {
            throw new SSLException("the TLS engine reports " + result.getStatus());
        }
    }

    /// Frees the engine's native memory now.
    @Override
    public void close() {
        ReferenceCountUtil.release(engine);
    }
}
