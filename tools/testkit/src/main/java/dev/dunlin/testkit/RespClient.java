// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;

/// As much of RESP2 as tests need to talk to a real server. Thread: one.
public final class RespClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;

    private final Socket socket = new Socket();
    private final InputStream in;

    public RespClient(int port) throws IOException {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /// {@return the reply as UTF-8 text} An array has one line for each element, and nil is empty. An error throws [IOException].
    public String call(Object... words) throws IOException {
        send(words);
        return new String(reply(true).getBytes(ISO_8859_1), UTF_8);
    }

    /// {@return the reply, one character for each byte} An array is joined by spaces, nil is `(nil)`, and an error keeps its `-`.
    public String ask(String... words) throws IOException {
        send((Object[]) words);
        return reply(false);
    }

    /// {@return one field of INFO}
    public String info(String field) throws IOException {
        return InfoField.value(ask("INFO", InfoField.section(field)), field);
    }

    /// {@return a command as a client sends it, one character for each byte}
    public static String request(Object... words) {
        var request = new StringBuilder("*" + words.length + "\r\n");
        for (Object word : words) {
            String text = word.toString();
            request.append('$').append(text.length()).append("\r\n").append(text).append("\r\n");
        }
        return request.toString();
    }

    private void send(Object... words) throws IOException {
        socket.getOutputStream().write(request(words).getBytes(ISO_8859_1));
    }

    private String reply(boolean strict) throws IOException {
        return RespParser.read(
                in,
                (type, text, elements) ->
                        switch (type) {
                            case '+', ':', '$' ->
                                    Objects.requireNonNullElse(text, strict ? "" : "(nil)");
                            case '-' -> {
                                if (strict) {
                                    throw new IOException(text);
                                }
                                yield "-" + text;
                            }
                            case '*' -> String.join(strict ? "\n" : " ", elements);
                            default -> throw new IOException("not RESP2: " + type + text);
                        });
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
