// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// One socket to one node. Nothing is retried, redirected or pooled behind the caller's back, because a silent
/// resend turns an unknown outcome into a duplicate and hides exactly what these tests look for.
///
/// After an unknown outcome the socket is closed; the next operation connects again. Thread: one owner.
public final class RawRespClient implements AutoCloseable {
    private final InetSocketAddress node;
    private final @Nullable InetAddress localAddress;
    private final long timeoutNs;
    private final @Nullable Login login;

    /// The TCP connection. Closing it, and not the TLS layer above it, never waits for the node.
    private @Nullable Socket connection;

    private @Nullable Socket socket;
    private @Nullable RespReader reader;

    /// A client of `node`. It is bound to `localAddress` if one is given, so that a partition can cut off this client alone.
    public RawRespClient(
            InetSocketAddress node, @Nullable InetAddress localAddress, Duration timeout) {
        this(node, localAddress, timeout, null);
    }

    /// A client that opens each connection with a TLS handshake and AUTH, unless `login` is null.
    public RawRespClient(
            InetSocketAddress node,
            @Nullable InetAddress localAddress,
            Duration timeout,
            @Nullable Login login) {
        this.login = login;
        this.node = node;
        this.localAddress = localAddress;
        this.timeoutNs = timeout.toNanos();
    }

    /// Sends one command and waits for its reply.
    public Outcome invoke(String... command) {
        Optional<Outcome> unsent = send(command);
        return unsent.isPresent() ? unsent.get() : receive();
    }

    /// Sends one command without waiting. If the result is empty, the command is in flight: call [#receive] once. Otherwise
    /// the outcome is already known: the node refused the connection (fail), or the socket broke while writing (info).
    public Optional<Outcome> send(String... command) {
        return sendAll(List.of(List.of(command)));
    }

    /// As [#send], for several commands in one write. Call [#receive] once for each.
    public Optional<Outcome> sendAll(List<List<String>> commands) {
        var bytes = new ByteArrayOutputStream();
        commands.forEach(command -> bytes.writeBytes(encode(command.toArray(String[]::new))));
        Socket open;
        try {
            open = connect();
        } catch (IOException e) {
            close();
            return Optional.of(new Outcome.Fail("connect: " + describe(e)));
        }
        try {
            bytes.writeTo(open.getOutputStream());
            return Optional.empty();
        } catch (IOException e) {
            close();
            return Optional.of(new Outcome.Info("send: " + describe(e)));
        }
    }

    /// Waits for the next reply of the commands sent so far, in order.
    public Outcome receive() {
        RespReader current = reader;
        if (current == null) {
            return new Outcome.Info("receive: connection was closed");
        }
        try {
            return Outcome.ofReply(current.read(System.nanoTime() + timeoutNs));
        } catch (IOException e) {
            close();
            return new Outcome.Info("receive: " + describe(e));
        }
    }

    /// {@return whether there is a connection; tries to open one if there is none}
    public boolean tryConnect() {
        try {
            connect();
            return true;
        } catch (IOException _) {
            // The caller decides what an unreachable node means.
            close();
            return false;
        }
    }

    @Override
    public void close() {
        Socket open = connection;
        connection = null;
        socket = null;
        reader = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException _) {
                // The socket is not used again, so a failure to close it does not matter.
            }
        }
    }

    private Socket connect() throws IOException {
        if (socket != null) {
            return socket;
        }
        int timeoutMs = (int) Math.max(1, timeoutNs / 1_000_000);
        var fresh = new Socket();
        connection = fresh;
        fresh.setTcpNoDelay(true);
        if (localAddress != null) {
            fresh.bind(new InetSocketAddress(localAddress, 0));
        }
        fresh.connect(node, timeoutMs);
        fresh.setSoTimeout(timeoutMs);
        Socket open = login == null ? fresh : logIn(fresh, login);
        reader = new RespReader(open);
        socket = open;
        return open;
    }

    private Socket logIn(Socket plain, Login as) throws IOException {
        var tls =
                (SSLSocket)
                        as.tls().createSocket(plain, node.getHostString(), node.getPort(), true);
        tls.startHandshake();
        tls.getOutputStream().write(encode("AUTH", as.user(), as.password()));
        if (new RespReader(tls).read(System.nanoTime() + timeoutNs)
                instanceof Reply.Failure(String text)) {
            throw new IOException("AUTH was refused: " + text);
        }
        return tls;
    }

    static byte[] encode(String... command) {
        var out = new ByteArrayOutputStream(64);
        writeAscii(out, "*" + command.length + "\r\n");
        for (String argument : command) {
            byte[] bytes = argument.getBytes(StandardCharsets.UTF_8);
            writeAscii(out, "$" + bytes.length + "\r\n");
            out.writeBytes(bytes);
            writeAscii(out, "\r\n");
        }
        return out.toByteArray();
    }

    private static void writeAscii(ByteArrayOutputStream out, String text) {
        out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String describe(IOException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }
}
