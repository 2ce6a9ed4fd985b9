// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.RespParser;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// A client that can break the rules of the protocol: it sends any bytes, and returns replies as they are on the wire.
public final class RawConnection implements AutoCloseable {
    private static final int TIMEOUT_MS = 120_000;

    private final Socket socket;
    private final InputStream in;

    public RawConnection(int port) {
        this(port, SocketFactory.getDefault());
    }

    /// @param sockets makes the socket, which may be one with TLS
    public RawConnection(int port, SocketFactory sockets) {
        try {
            socket = sockets.createSocket();
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Sends one command on a new connection. It refuses WAIT and WAITAOF, which wait only for the writes of their own connection.
    public static String once(int port, String... words) {
        if (words[0].matches("(?i)WAIT(AOF)?")) {
            throw new AssertionError(words[0] + " on a new connection waits for nothing");
        }
        try (var c = new RawConnection(port)) {
            return c.call(words);
        }
    }

    /// Sends text, one byte per char.
    public RawConnection send(String text) {
        return send(text.getBytes(ISO_8859_1));
    }

    public RawConnection send(byte[] bytes) {
        Io.run(() -> socket.getOutputStream().write(bytes));
        return this;
    }

    /// Sends a command and returns its reply.
    public String call(String... words) {
        return send(RespClient.request((Object[]) words)).reply();
    }

    /// {@return the next reply as it is on the wire, without line ends: `+OK`, `:1`, `$value`, `$-1`, `[$a $b]`}
    public String reply() {
        return Io.get(() -> RespParser.read(in, RawConnection::text));
    }

    /// Reads this many replies, and ignores them.
    public void skipReplies(int count) {
        for (int i = 0; i < count; i++) {
            reply();
        }
    }

    /// {@return whether anything arrives within this time}
    public boolean hasReplyWithin(int millis) {
        try {
            socket.setSoTimeout(millis);
            in.mark(1);
            int next = in.read();
            in.reset();
            return next >= 0;
        } catch (java.net.SocketTimeoutException nothing) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Io.run(() -> socket.setSoTimeout(TIMEOUT_MS));
        }
    }

    /// {@return whether the other side has closed the connection, after reading the remaining replies}
    public boolean isClosedByPeer() {
        try {
            while (in.read() >= 0) {
                // Skip replies that were sent before the end.
            }
            return true;
        } catch (IOException reset) {
            return !(reset instanceof java.net.SocketTimeoutException);
        }
    }

    /// {@return all bytes that arrive until the other side closes the connection}
    public String untilClosed() throws IOException {
        return new String(in.readAllBytes(), ISO_8859_1);
    }

    /// Ends its own side of the connection.
    public void endInput() {
        Io.run(socket::shutdownOutput);
    }

    /// Ends its own side of the connection, and returns all bytes that the other side still sends.
    public String rest() {
        endInput();
        return Io.get(this::untilClosed);
    }

    private static String text(char type, @Nullable String text, List<String> elements) {
        if (text == null) {
            return type + "-1";
        }
        return "*%~>".indexOf(type) < 0 ? type + text : "[" + String.join(" ", elements) + "]";
    }

    @Override
    public void close() {
        Io.run(() -> socket.close());
    }
}
