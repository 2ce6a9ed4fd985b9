// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A connection to one node: a command, then its reply.
final class RespConnection implements AutoCloseable {
    private static final int TIMEOUT_MS = 5_000;
    private static final int REPLY_MAX = 1 << 20;

    private final String address;
    private final Socket socket;
    private final InputStream in;

    /// @param address HOST:PORT
    RespConnection(String address, Login login) throws IOException {
        this.address = address;
        Optional<String> password = login.password();
        socket = login.socket();
        int colon = address.lastIndexOf(':');
        try {
            socket.connect(
                    new InetSocketAddress(
                            address.substring(0, colon),
                            Integer.parseInt(address.substring(colon + 1))),
                    TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            in = new BufferedInputStream(socket.getInputStream());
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
        var request = new StringBuilder("*" + command.length + "\r\n");
        for (String word : command) {
            request.append('$').append(word.getBytes(UTF_8).length).append("\r\n");
            request.append(word).append("\r\n");
        }
        socket.getOutputStream().write(request.toString().getBytes(UTF_8));
        return reply();
    }

    private Object reply() throws IOException {
        String line = line();
        String rest = line.isEmpty() ? "" : line.substring(1);
        return switch (line.isEmpty() ? '?' : line.charAt(0)) {
            case '+', '-' -> rest;
            case ':' -> Long.valueOf(rest);
            case '$' -> rest.equals("-1") ? "nothing" : text(length(rest));
            case '*' -> {
                List<Object> items = new ArrayList<>();
                for (int i = length(rest); i > 0; i--) {
                    items.add(reply());
                }
                yield items;
            }
            default -> throw new IOException("an answer that is none of a node: " + line);
        };
    }

    private static int length(String text) throws IOException {
        if (!text.matches("\\d{1,7}") || Integer.parseInt(text) > REPLY_MAX) {
            throw new IOException("a reply of length " + text);
        }
        return Integer.parseInt(text);
    }

    private String text(int bytes) throws IOException {
        byte[] text = in.readNBytes(bytes);
        line();
        return new String(text, UTF_8);
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0 || line.length() == REPLY_MAX) {
                throw new EOFException("the node closed the connection");
            }
            line.append((char) b);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
