// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.benchmarks.os.Poller;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Clients that listen to the channel of a PUBLISH load. All messages have the same length, so their bytes tell how many came.
final class Subscribers {
    private final Poller poller;
    private final int firstToken;
    private final int[] fds;
    private final byte[] request;
    private final long greetingBytes;
    private final long messageBytes;
    private int connected;
    private long receivedBytes;

    /// @param firstToken the names of their events are this and up
    Subscribers(Poller poller, int firstToken, Workload workload) {
        this.poller = poller;
        this.firstToken = firstToken;
        fds = new int[workload.command().subscribers()];
        String name = bulk(Command.CHANNEL);
        request = ("*2\r\n" + bulk("SUBSCRIBE") + name).getBytes(US_ASCII);
        greetingBytes = ("*3\r\n" + bulk("subscribe") + name + ":1\r\n").length();
        messageBytes =
                ("*3\r\n" + bulk("message") + name + bulk("x".repeat(workload.valueBytes())))
                        .length();
    }

    void connect(int port) throws IOException {
        MemorySegment out = poller.allocate(request.length);
        MemorySegment.copy(request, 0, out, ValueLayout.JAVA_BYTE, 0, request.length);
        while (connected < fds.length) {
            int fd = poller.connect(port, firstToken + connected);
            fds[connected++] = fd;
            if (poller.send(fd, out, 0, request.length) != request.length) {
                throw new IOException("a SUBSCRIBE did not fit into the socket buffer");
            }
        }
    }

    private static String bulk(String word) {
        return "$" + word.length() + "\r\n" + word + "\r\n";
    }

    void onReady(int token, MemorySegment input) throws IOException {
        int bytes = poller.receive(fds[token - firstToken], input);
        if (bytes != Poller.WOULD_BLOCK) {
            receivedBytes += bytes;
        }
    }

    /// {@return whether each of them has got its greeting and `messages` messages}
    boolean have(long messages) throws WrongReply {
        long expected = fds.length * (greetingBytes + messages * messageBytes);
        if (receivedBytes > expected) {
            throw new WrongReply("subscribers got more than was published");
        }
        return receivedBytes == expected;
    }

    void close() {
        for (int i = 0; i < connected; i++) {
            poller.disconnect(fds[i]);
        }
    }
}
