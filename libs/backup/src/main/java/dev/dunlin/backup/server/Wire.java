// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.names.HostNames;
import dev.dunlin.base.names.NamedSockets;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// A socket on which no read and no write waits for ever, and whose errors name the peer.
///
/// Thread: one reader and one writer.
final class Wire implements Closeable {
    private static final int CONNECT_MS = 10_000;

    private static final int BUFFER_BYTES = 64 << 10;

    private final HostPort address;
    private final boolean usesTls;
    private final int silenceMs;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    private final ByteBuffer unsent = ByteBuffer.allocate(BUFFER_BYTES);
    private volatile boolean hasAnswered;
    private volatile boolean timedOut;
    private volatile boolean wrongName;

    /// @param name one that the peer's certificate must have; empty to verify only its CA, as between nodes
    Wire(HostPort address, @Nullable SSLContext tls, String name, Duration silenceMax)
            throws IOException {
        silenceMs = (int) silenceMax.toMillis();
        this.address = address;
        this.usesTls = tls != null;
        try {
            socket =
                    NamedSockets.connect(
                            this::newSocket,
                            HostNames.Source.SYSTEM.lookUp(address.host()),
                            address.port(),
                            silenceMs == 0 ? CONNECT_MS : Math.min(CONNECT_MS, silenceMs));
        } catch (IOException e) {
            throw new BackupException(
                    BackupException.Kind.UNSETTLED,
                    "no server answers at " + address + ": " + e.getMessage(),
                    "check the address, and that the server runs");
        }
        Socket top = tls == null ? socket : secured(tls, name);
        in = top.getInputStream();
        out = top.getOutputStream();
    }

    private Socket newSocket() throws IOException {
        var fresh = new Socket();
        fresh.setTcpNoDelay(true);
        fresh.setSoTimeout(silenceMs);
        return fresh;
    }

    private Socket secured(SSLContext tls, String name) throws IOException {
        String peer = name.isEmpty() ? address.host() : name;
        var secured =
                (SSLSocket) tls.getSocketFactory().createSocket(socket, peer, address.port(), true);
        if (!name.isEmpty()) {
            SSLParameters parameters = secured.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secured.setSSLParameters(parameters);
        }
        return secured;
    }

    boolean usesTls() {
        return usesTls;
    }

    /// Sets how long a read may wait; zero for a peer whose health the caller watches in another way.
    void silenceMax(Duration time) throws IOException {
        socket.setSoTimeout((int) time.toMillis());
    }

    /// {@return the bytes that have arrived, at least one} The caller moves the position past those
    /// that it takes.
    ByteBuffer received() throws IOException {
        if (!received.hasRemaining()) {
            try {
                int count = in.read(received.array(), received.arrayOffset(), BUFFER_BYTES);
                if (count < 0) {
                    throw new EOFException("the server has closed it");
                }
                hasAnswered = true;
                received.position(0).limit(count);
            } catch (IOException e) {
                throw lost(e);
            }
        }
        return received;
    }

    /// {@return the same bytes as [#received], as a stream that fails instead of ending}
    InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return received().get() & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                int count = Math.min(length, received().remaining());
                received.get(target, offset, count);
                return count;
            }
        };
    }

    /// {@return a buffered stream to the peer}
    OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int oneByte) throws IOException {
                write(new byte[] {(byte) oneByte}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                int done = 0;
                while (done < length) {
                    if (!unsent.hasRemaining()) {
                        sendUnsent();
                    }
                    int count = Math.min(length - done, unsent.remaining());
                    unsent.put(bytes, offset + done, count);
                    done += count;
                }
            }

            @Override
            public void flush() throws IOException {
                sendUnsent();
            }
        };
    }

    private void sendUnsent() throws IOException {
        if (unsent.position() == 0) {
            return;
        }
        // Sockets have no timeout for writing.
        var written = new CompletableFuture<Boolean>();
        written.orTimeout(silenceMs, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> {
                    close();
                    return false;
                });
        try {
            out.write(unsent.array(), unsent.arrayOffset(), unsent.position());
            unsent.clear();
        } catch (IOException e) {
            throw lost(written.isDone() ? new SocketTimeoutException("Write timed out") : e);
        } finally {
            written.complete(true);
        }
    }

    /// {@return whether a read or a write has waited for too long}
    boolean hasTimedOut() {
        return timedOut;
    }

    /// {@return whether the handshake has failed because the certificate lacks the name}
    boolean hasWrongName() {
        return wrongName;
    }

    private BackupException lost(IOException cause) {
        // The JDK reports all other faults of a certificate with subclasses.
        if (cause.getCause() instanceof CertificateException fault
                && fault.getClass() == CertificateException.class) {
            wrongName = true;
            return new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the certificate of " + address + " is for another name: " + fault.getMessage(),
                    "put a name of that certificate into --from, or add --from-tls-name NAME."
                            + " If its CA signs only your own servers, --from-tls-name none accepts any name");
        }
        if (cause instanceof SocketTimeoutException) {
            timedOut = true;
        }
        return new BackupException(
                BackupException.Kind.LOST,
                "the connection to " + address + " has failed: " + cause.getMessage(),
                (timedOut
                                ? "check that the server is not stopped or blocked"
                                : "see that server's log")
                        + (hasAnswered ? "" : ", and check that both sides agree on TLS"));
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
