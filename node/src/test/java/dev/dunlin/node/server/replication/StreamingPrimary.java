// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.RespClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/// A primary without data, which sends a node the commands that a test chooses.
final class StreamingPrimary implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;

    /// A checksum of zero is not checked.
    private static final String EMPTY_RDB = "REDIS0009\u00ff" + "\0".repeat(8);

    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private @Nullable Socket link;

    StreamingPrimary() throws IOException {
        server.setSoTimeout(TIMEOUT_MS);
    }

    /// Makes the node its replica, and waits until the link is up.
    void sync(Node replica) throws IOException {
        TestNodes.ask(replica, "REPLICAOF", "127.0.0.1", "" + server.getLocalPort());
        link = server.accept();
        link.setSoTimeout(TIMEOUT_MS);
        var in = new BufferedReader(new InputStreamReader(link.getInputStream(), ISO_8859_1));
        for (String word = in.readLine(); !word.equals("PSYNC"); word = in.readLine()) {
            switch (word) {
                case "PING" -> write("+PONG\r\n");
                case "REPLCONF" -> write("+OK\r\n");
                default -> {}
            }
        }
        write(
                "+FULLRESYNC "
                        + "a".repeat(40)
                        + " 0\r\n$"
                        + EMPTY_RDB.length()
                        + "\r\n"
                        + EMPTY_RDB);
        TestNodes.awaitLink(replica);
    }

    /// @param commands each with its words separated by spaces
    void send(String... commands) throws IOException {
        var stream = new StringBuilder();
        for (String command : commands) {
            stream.append(RespClient.request((Object[]) command.split(" ", -1)));
        }
        write(stream.toString());
    }

    private void write(String text) throws IOException {
        requireNonNull(link).getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    @Override
    public void close() throws IOException {
        if (link != null) {
            link.close();
        }
        server.close();
    }
}
