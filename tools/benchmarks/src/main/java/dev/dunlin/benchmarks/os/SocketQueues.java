// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.os;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The unsent and unread bytes in the TCP sockets of this network namespace, at one moment. The kernel needs a little more memory than that.
public final class SocketQueues {
    private static final String LISTENING = "0A";

    /// @param link what a file descriptor of the socket links to
    private record Socket(int localPort, String link, long bytes) {}

    private final List<Socket> sockets = new ArrayList<>();

    private SocketQueues() {}

    public static SocketQueues read() throws IOException {
        var queues = new SocketQueues();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.exists(table)) {
                Files.readAllLines(table).stream().skip(1).forEach(queues::add);
            }
        }
        return queues;
    }

    /// {@return the bytes on a server's side of its connections}
    ///
    /// @param port finds the connections without a file descriptor: those that it has closed, or not accepted yet
    public long bytesOf(long pid, int port) throws IOException {
        Set<String> links = new HashSet<>();
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    links.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    // It was just closed.
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return sockets.stream()
                .filter(socket -> socket.localPort == port || links.contains(socket.link))
                .mapToLong(Socket::bytes)
                .sum();
    }

    /// A line has: number, local address:port, remote address:port, state, unsent:unread, four other fields, inode.
    private void add(String line) {
        List<String> fields = new ArrayList<>(List.of(line.split(" ", -1)));
        fields.removeIf(String::isEmpty);
        if (!fields.get(3).equals(LISTENING)) {
            String[] queues = fields.get(4).split(":", 2);
            sockets.add(
                    new Socket(
                            Integer.parseInt(fields.get(1).split(":", 2)[1], 16),
                            "socket:[" + fields.get(9) + "]",
                            Long.parseLong(queues[0], 16) + Long.parseLong(queues[1], 16)));
        }
    }
}
