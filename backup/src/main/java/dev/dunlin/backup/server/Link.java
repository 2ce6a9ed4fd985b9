// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.controlplane.topology.HostPort;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A connection to one server, in RESP2. No client library can turn its connection into that of a
/// replica.
///
/// A reply is a [String] of one char per byte, a [List] of replies, or a [Refusal]. Nil is empty.
///
/// Thread: one reader and one writer.
public final class Link implements Closeable {
    private static final int LINE_CHARS_MAX = 64 << 10;
    private static final int DEPTH_MAX = 16;
    private static final byte[] LINE_END = {'\r', '\n'};

    /// An error reply.
    public record Refusal(String text) {}

    private final HostPort address;
    private final Wire wire;

    Link(HostPort address, @Nullable SSLContext tls) throws IOException {
        this.address = address;
        this.wire = new Wire(address, tls);
    }

    Wire wire() {
        return wire;
    }

    /// Adds a command to those that the next [#flush] sends at the latest.
    public void send(List<byte[]> command) throws IOException {
        wire.write(("*" + command.size() + "\r\n").getBytes(ISO_8859_1));
        for (byte[] word : command) {
            wire.write(("$" + word.length + "\r\n").getBytes(ISO_8859_1));
            wire.write(word);
            wire.write(LINE_END);
        }
    }

    public void flush() throws IOException {
        wire.flush();
    }

    /// {@return the reply to a command, which may be a refusal}
    public Object attempt(Object... words) throws IOException {
        send(ValueCommands.words(words));
        flush();
        return reply();
    }

    /// {@return the reply to a command} A refusal is thrown.
    public Object call(Object... words) throws IOException {
        Object reply = attempt(words);
        if (reply instanceof Refusal refusal) {
            throw error(words[0].toString(), refusal);
        }
        return reply;
    }

    /// {@return whether the server still answers} If not, as after its `timeout` for idle clients,
    /// the connection is closed.
    public boolean isAlive() {
        try {
            attempt("PING");
            return true;
        } catch (IOException _) {
            close();
            return false;
        }
    }

    public ServerInfo info() throws IOException {
        return ServerInfo.parse(call("INFO").toString());
    }

    /// {@return the error for the user when the server has refused `what`}
    public BackupException error(String what, Refusal refusal) {
        String text = address + " refuses " + what + ": " + refusal.text();
        return switch (refusal.text().split(" ", 2)[0]) {
            case "NOAUTH", "WRONGPASS" ->
                    new BackupException(
                            BackupException.Kind.DENIED,
                            text,
                            "check --password-file and --user; for the source of an import, --from-password-file and --from-user");
            case "NOPERM" ->
                    new BackupException(
                            BackupException.Kind.DENIED,
                            text,
                            "give the user the rights that docs/backup.md lists");
            case "LOADING", "CLUSTERDOWN", "MOVED", "ASK", "TRYAGAIN", "NOMASTERLINK", "BUSY" ->
                    new BackupException(
                            BackupException.Kind.UNSETTLED,
                            text,
                            "try again when clusterctl check finds nothing and no slot migration is running");
            case "OOM" ->
                    new BackupException(
                            BackupException.Kind.FAILED, text, "raise maxmemory, or add shards");
            case "READONLY" ->
                    new BackupException(
                            BackupException.Kind.PRECONDITION, text, "name its primary");
            default ->
                    new BackupException(
                            BackupException.Kind.FAILED,
                            text,
                            "see that server's version, settings and log");
        };
    }

    public Object reply() throws IOException {
        return reply(0);
    }

    private Object reply(int depth) throws IOException {
        String line = line();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+', ':' -> rest;
            case '-' -> new Refusal(rest);
            case '$' -> bulk(length(rest));
            case '*' -> {
                if (depth == DEPTH_MAX) {
                    throw notRedis();
                }
                List<Object> items = new ArrayList<>();
                for (int left = length(rest); left > 0; left--) {
                    items.add(reply(depth + 1));
                }
                yield items;
            }
            default -> throw notRedis();
        };
    }

    private int length(String digits) throws BackupException {
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException _) {
            throw notRedis();
        }
    }

    private String bulk(int bytes) throws IOException {
        if (bytes > RdbLimits.DEFAULT.stringBytesMax()) {
            throw notRedis();
        }
        var text = new StringBuilder();
        while (text.length() < bytes) {
            text.append(next());
        }
        if (bytes >= 0 && (next() != '\r' || next() != '\n')) {
            throw notRedis();
        }
        return text.toString();
    }

    /// Skips empty lines, with which a primary shows that it is alive while it prepares a snapshot.
    private String line() throws IOException {
        var line = new StringBuilder();
        while (line.length() < LINE_CHARS_MAX) {
            char c = next();
            if (c == '\n' && !line.isEmpty()) {
                return line.toString();
            }
            if (c != '\r' && c != '\n') {
                line.append(c);
            }
        }
        throw notRedis();
    }

    private char next() throws IOException {
        return (char) (wire.received().get() & 0xff);
    }

    BackupException notRedis() {
        return new BackupException(
                BackupException.Kind.FAILED,
                address + " does not answer as Redis does",
                "name the port that clients use");
    }

    @Override
    public void close() {
        wire.close();
    }
}
