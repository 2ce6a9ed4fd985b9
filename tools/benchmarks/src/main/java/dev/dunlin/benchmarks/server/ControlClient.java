// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.resp.MalformedReplyException;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// A plain blocking client for the questions around a measurement: is it up, how much memory, how many keys.
///
/// Thread: one. A reply is read as text of at most [#REPLY_BYTES_MAX]; an error reply is an [IOException].
public final class ControlClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;
    private static final int REPLY_BYTES_MAX = 1 << 20;
    private static final long POLL_NANOS = 20_000_000;

    private final RespClient client;

    /// Connects to 127.0.0.1:`port`.
    public ControlClient(int port) throws IOException {
        this(new Socket(), port);
    }

    ControlClient(Socket socket, int port) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        client = RespClient.connect(socket, address, TIMEOUT_MS, REPLY_BYTES_MAX);
    }

    /// {@return the reply to a command, without its type and length}
    public String ask(String... words) throws IOException {
        try {
            Reply reply = client.call(words);
            return switch (reply) {
                case Reply.Status status -> status.text();
                case Reply.Int number -> Long.toString(number.value());
                case Reply.Bulk bulk -> bulk.text(UTF_8);
                case Reply.Failure failure ->
                        throw new IOException(words[0] + " failed: " + failure.text());
                default -> throw unexpected(words[0], reply.line());
            };
        } catch (MalformedReplyException e) {
            throw unexpected(words[0], e.line());
        }
    }

    /// {@return whether the server has this command, such as `get` or `client|list`}
    public boolean knows(String command) throws IOException {
        return client.call("COMMAND", "LIST", "FILTERBY", "PATTERN", command)
                        instanceof Reply.Array found
                && !found.items().isEmpty();
    }

    private static IOException unexpected(String command, String line) {
        return new IOException(
                line.startsWith("$")
                        ? "a reply of " + line.substring(1) + " bytes"
                        : command + " answered something unknown: " + line);
    }

    /// {@return a field of INFO}
    ///
    /// @throws IOException also when the server has no such field
    public String info(String section, String field) throws IOException {
        for (String line : ask("INFO", section).lines().toList()) {
            if (line.startsWith(field + ":")) {
                return line.substring(field.length() + 1).strip();
            }
        }
        throw new IOException("INFO " + section + " has no field " + field);
    }

    /// {@return whether a field of INFO got this value in time}
    public boolean awaitInfo(String section, String field, String value, Duration limit)
            throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!info(section, field).equals(value)) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
