// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// A connection to a [ScratchNode]. It does as little as it can, because whatever it does is compiled too.
///
/// Thread: one owner.
final class ScratchClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;
    private static final long PAUSE_NS = 1_000_000;

    private final Socket socket;
    private final @Nullable ScratchTls tls;
    private final byte[] received = new byte[ScratchTls.RECORD_BYTES];
    private int at;
    private int end;
    private long repliesDue;
    private long lastNumber;

    /// @param engine null for a plain connection
    /// @param login the arguments of AUTH
    ScratchClient(int port, @Nullable SSLEngine engine, String login) throws IOException {
        socket = new Socket();
        tls = engine == null ? null : new ScratchTls(socket, engine);
        try {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MS);
            // A port in TIME_WAIT could be the one that a node is about to listen on.
            socket.setSoLinger(true, 0);
            if (tls != null) {
                tls.handshake(received);
            }
            send(new Pipeline(List.of("AUTH " + login)));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /// Runs commands; see [Pipeline] for their form.
    void ask(String... commands) throws IOException {
        send(new Pipeline(List.of(commands)));
        awaitReplies();
    }

    /// {@return the reply to a command that gives a number}
    long number(String command) throws IOException {
        ask(command);
        return lastNumber;
    }

    /// Runs a command that may fail.
    boolean succeeds(String command) throws IOException {
        return succeeds(new Pipeline(List.of(command)));
    }

    /// Runs commands that may fail.
    boolean succeeds(Pipeline commands) throws IOException {
        send(commands);
        return readReplies() == null;
    }

    /// Runs a command that must fail.
    void expectError(String command) throws IOException {
        if (succeeds(command)) {
            throw new IOException(command + " was not refused");
        }
    }

    /// Repeats a command until it replies with `number`.
    void await(String command, long number) throws IOException {
        repeat(command, () -> lastNumber == number);
    }

    /// Repeats a command until it succeeds.
    void await(String command) throws IOException {
        repeat(command, () -> true);
    }

    private void repeat(String command, BooleanSupplier done) throws IOException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        var pipeline = new Pipeline(List.of(command));
        while (true) {
            send(pipeline);
            String error = readReplies();
            if (error == null && done.getAsBoolean()) {
                return;
            }
            if (System.nanoTime() - endNs > 0) {
                throw new IOException(
                        command + " still replies " + (error == null ? lastNumber : error));
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    void send(Pipeline pipeline) throws IOException {
        if (tls == null) {
            socket.getOutputStream().write(pipeline.next());
        } else {
            tls.write(pipeline.next());
        }
        repliesDue += pipeline.size();
    }

    /// @throws IOException also when a reply is an error, because then its command was not exercised
    void awaitReplies() throws IOException {
        String error = readReplies();
        if (error != null) {
            throw new IOException(error);
        }
    }

    /// {@return the last error among the replies, or null}
    private @Nullable String readReplies() throws IOException {
        String error = null;
        for (; repliesDue > 0; repliesDue--) {
            int type = read();
            if (type == '-') {
                error =
                        new String(received, at, end - at, US_ASCII)
                                .lines()
                                .findFirst()
                                .orElse("an error");
            }
            long length = line();
            lastNumber = length;
            if ((type == '*' || type == '~' || type == '%') && length > 0) {
                repliesDue += type == '%' ? 2 * length : length;
            }
            for (long left = type == '$' && length >= 0 ? length + 2 : 0; left > 0; left--) {
                read();
            }
        }
        return error;
    }

    /// {@return the number in the rest of a line, if it has one; negative for "-1"}
    private long line() throws IOException {
        long number = 0;
        for (int c = read(); c != '\r'; c = read()) {
            number = number * 10 + c - '0';
        }
        read();
        return number;
    }

    private int read() throws IOException {
        if (at == end) {
            at = 0;
            end = tls == null ? socket.getInputStream().read(received) : tls.read(received);
            if (end < 0) {
                throw new EOFException("the node closed the connection");
            }
        }
        return received[at++];
    }

    @Override
    public void close() throws IOException {
        if (tls != null) {
            tls.close();
        }
        socket.close();
    }
}
