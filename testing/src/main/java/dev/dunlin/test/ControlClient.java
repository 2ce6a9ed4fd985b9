// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.codec.ConfigWords;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;

/// Sends the few commands that this library needs, so that it adds no Redis client to the user's class path.
final class ControlClient {
    private ControlClient() {}

    /// Runs a command as the default user, on a connection of its own.
    ///
    /// @param password empty for none
    /// @throws IllegalStateException when the reply is not OK
    static void run(int port, String password, String command) {
        String failure = command + " failed on port " + port + ": ";
        try (var socket = new Socket(InetAddress.ofLiteral(ReservedPort.HOST), port)) {
            socket.setSoTimeout(Waits.PATIENCE_MS);
            var replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            List<String> requests =
                    password.isEmpty()
                            ? List.of(command)
                            : List.of("AUTH " + ConfigWords.quote(password), command);
            for (String request : requests) {
                socket.getOutputStream().write((request + "\r\n").getBytes(UTF_8));
                String reply = replies.readLine();
                if (!"+OK".equals(reply)) {
                    throw new IllegalStateException(
                            failure
                                    + reply
                                    + "; dunlin-test runs it as the default user, with requirepass");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(failure + e.getMessage(), e);
        }
    }
}
