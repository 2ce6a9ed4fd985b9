// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import dev.dunlin.formats.codec.ConfigWords;
import dev.dunlin.formats.resp.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/// Sends the few commands that this library needs, so that it adds no Redis client to the user's class path.
final class ControlClient {
    private static final int REPLY_BYTES_MAX = 1 << 20;

    private ControlClient() {}

    /// Runs a command as the default user, on a connection of its own.
    ///
    /// @param command its words are quoted as in redis.conf
    /// @param password empty for none
    /// @throws IllegalStateException when the reply is not OK
    static void run(int port, String password, String command) {
        String failure = command + " failed on port " + port + ": ";
        var address = new InetSocketAddress(InetAddress.ofLiteral(ReservedPort.HOST), port);
        try (var client =
                RespClient.connect(new Socket(), address, Waits.PATIENCE_MS, REPLY_BYTES_MAX)) {
            String[] words = ConfigWords.split(command).orElseThrow().toArray(String[]::new);
            List<String[]> requests =
                    password.isEmpty()
                            ? List.<String[]>of(words)
                            : List.of(new String[] {"AUTH", password}, words);
            for (String[] request : requests) {
                String reply = client.call(request).line();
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
