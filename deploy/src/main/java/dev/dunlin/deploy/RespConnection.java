// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.names.HostNames;
import dev.dunlin.base.names.NamedSockets;
import dev.dunlin.formats.resp.MalformedReplyException;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A connection to one node: a command, then its reply.
final class RespConnection implements AutoCloseable {
    private static final int TIMEOUT_MS = 5_000;
    private static final int REPLY_MAX = 1 << 20;

    private final String address;
    private final RespClient client;

    /// @param address HOST:PORT
    RespConnection(String address, Login login) throws IOException {
        this.address = address;
        HostPort server = HostPort.parse(address);
        if (server == null) {
            throw new IOException(address + " is not HOST:PORT");
        }
        Optional<String> password = login.password();
        Socket socket = login.socket();
        try {
            List<InetAddress> addresses = HostNames.Source.SYSTEM.lookUp(server.host());
            var target =
                    new InetSocketAddress(
                            NamedSockets.choose(addresses, server.port(), TIMEOUT_MS),
                            server.port());
            client = RespClient.connect(socket, target, TIMEOUT_MS, REPLY_MAX);
            if (password.isPresent() && !exchange("AUTH", password.get()).equals("OK")) {
                throw new IOException("the password in " + login.passwordFile() + " is refused");
            }
        } catch (IOException e) {
            socket.close();
            throw new IOException(address + ": " + e.getMessage(), e);
        }
    }

    /// Fails unless the reply, as text, is `reply`.
    void expect(String reply, String... command) throws IOException {
        Object answer = ask(command);
        if (!answer.toString().equals(reply)) {
            throw failure(answer, command);
        }
    }

    long number(String... command) throws IOException {
        Object answer = ask(command);
        if (answer instanceof Long number) {
            return number;
        }
        throw failure(answer, command);
    }

    /// {@return the fields of one section of INFO}
    Map<String, String> info(String section) throws IOException {
        Object answer = ask("INFO", section);
        if (!answer.toString().startsWith("#")) {
            throw failure(answer, "INFO", section);
        }
        return Info.parse(answer.toString());
    }

    List<?> list(String... command) throws IOException {
        Object answer = ask(command);
        if (answer instanceof List<?> list) {
            return list;
        }
        throw failure(answer, command);
    }

    private IOException failure(Object answer, String... command) {
        return new IOException(
                address + " answers " + String.join(" ", command) + " with " + answer);
    }

    private Object ask(String... command) throws IOException {
        try {
            return exchange(command);
        } catch (IOException e) {
            throw new IOException(address + ": " + e.getMessage(), e);
        }
    }

    /// {@return a String, a Long or a List; an error is a String as well}
    private Object exchange(String... command) throws IOException {
        try {
            return plain(client.call(command));
        } catch (MalformedReplyException e) {
            throw new IOException(
                    e.isLength()
                            ? "a reply of length " + e.line().substring(1)
                            : "an answer that is none of a node: " + e.line(),
                    e);
        } catch (EOFException e) {
            throw new IOException("the node closed the connection", e);
        }
    }

    private static Object plain(Reply reply) throws IOException {
        return switch (reply) {
            case Reply.Status status -> status.text();
            case Reply.Failure failure -> failure.text();
            case Reply.Int number -> Long.valueOf(number.value());
            case Reply.Bulk bulk -> bulk.text(UTF_8);
            case Reply.NilBulk _ -> "nothing";
            case Reply.NilArray _ -> throw new IOException("a reply of length -1");
            case Reply.Array array -> {
                List<Object> items = new ArrayList<>();
                for (Reply item : array.items()) {
                    items.add(plain(item));
                }
                yield items;
            }
        };
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
