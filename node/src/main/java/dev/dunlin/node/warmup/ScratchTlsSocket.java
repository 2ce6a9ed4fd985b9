// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;

/// The TLS of a [ScratchClient]. It uses the node's engine, so that the JDK's stays out of the class cache.
///
/// Thread: one owner.
final class ScratchTlsSocket implements AutoCloseable {
    /// Holds the longest record.
    static final int BUFFER_BYTES = 17 * 1024;

    private final Socket socket;
    private final SSLEngine engine;
    private final ByteBuffer incoming = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final ByteBuffer outgoing = ByteBuffer.allocate(BUFFER_BYTES);

    /// Completes the handshake.
    ScratchTlsSocket(Socket socket, SSLEngine engine) throws IOException {
        this.socket = socket;
        this.engine = engine;
        byte[] unused = new byte[BUFFER_BYTES];
        engine.beginHandshake();
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                write(new byte[0]);
            } else {
                readRecord(unused);
            }
        }
    }

    void write(byte[] bytes) throws IOException {
        var plain = ByteBuffer.wrap(bytes);
        do {
            int length = checked(engine.wrap(plain, outgoing.clear())).bytesProduced();
            socket.getOutputStream().write(outgoing.array(), 0, length);
        } while (plain.hasRemaining());
    }

    /// {@return how many bytes it has put into `into`} That must have [#BUFFER_BYTES].
    int read(byte[] into) throws IOException {
        int length = 0;
        while (length == 0) {
            length = readRecord(into);
        }
        return length;
    }

    private int readRecord(byte[] into) throws IOException {
        SSLEngineResult result = checked(engine.unwrap(incoming, ByteBuffer.wrap(into)));
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW) {
            incoming.compact();
            int length =
                    socket.getInputStream()
                            .read(incoming.array(), incoming.position(), incoming.remaining());
            if (length <= 0) {
                throw new EOFException("the node closed the connection");
            }
            incoming.position(incoming.position() + length).flip();
        }
        return result.bytesProduced();
    }

    private static SSLEngineResult checked(SSLEngineResult result) throws IOException {
        return switch (result.getStatus()) {
            case OK, BUFFER_UNDERFLOW -> result;
            case CLOSED, BUFFER_OVERFLOW ->
                    throw new IOException("TLS has ended with " + result.getStatus());
        };
    }

    /// Frees the engine, and leaves the socket open.
    @Override
    public void close() {
        ReferenceCountUtil.release(engine);
    }
}
