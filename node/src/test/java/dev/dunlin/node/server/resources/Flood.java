// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.testkit.Io;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/// A client on loopback that sends any amount without waiting for replies. The node may close it at any time.
final class Flood implements AutoCloseable {
    private static final int SENT_TOGETHER_BYTES = 1 << 20;
    private static final int KEPT_BYTES = 200;

    private final Socket socket;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private boolean broken;

    private Flood(int port) {
        socket = Io.get(() -> new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /// {@return a client that reads all replies, and keeps only the first bytes}
    static Flood reading(int port) {
        var client = new Flood(port);
        Thread.startVirtualThread(client::drain);
        return client;
    }

    /// {@return a client that never reads}
    static Flood deaf(int port) {
        return new Flood(port);
    }

    private void drain() {
        var first = new ByteArrayOutputStream();
        byte[] buffer = new byte[32 * 1024];
        try {
            InputStream in = socket.getInputStream();
            for (int bytes = in.read(buffer); bytes >= 0; bytes = in.read(buffer)) {
                first.write(buffer, 0, Math.min(bytes, KEPT_BYTES - first.size()));
            }
            ended.complete(first.toString(ISO_8859_1));
        } catch (IOException reset) {
            ended.complete(first.toString(ISO_8859_1) + "(reset)");
        }
    }

    /// Adds a command whose words are separated by spaces.
    Flood add(String command) {
        return add(List.of(command.split(" ", -1)));
    }

    /// A long request is sent in parts, because a second copy of it may not fit into this JVM's heap.
    Flood add(List<String> words) {
        addRaw("*" + words.size() + "\r\n");
        for (String word : words) {
            addRaw("$" + word.length() + "\r\n" + word + "\r\n");
            if (unsent.size() >= SENT_TOGETHER_BYTES) {
                send();
            }
        }
        return this;
    }

    /// Adds one command, which ends with the words of each number below `count`.
    Flood add(String start, int count, IntFunction<String> more) {
        List<String> words = new ArrayList<>(List.of(start.split(" ", -1)));
        for (int i = 0; i < count; i++) {
            words.addAll(List.of(more.apply(i).split(" ", -1)));
        }
        return add(words);
    }

    /// Adds a command for each number below `count`.
    Flood addEach(int count, IntFunction<String> command) {
        for (int i = 0; i < count && !broken; i++) {
            add(command.apply(i));
        }
        return this;
    }

    /// Adds bytes that need not be a whole request.
    Flood addRaw(String bytes) {
        unsent.writeBytes(bytes.getBytes(ISO_8859_1));
        return this;
    }

    Flood send() {
        try {
            unsent.writeTo(socket.getOutputStream());
        } catch (IOException closedByNode) {
            broken = true;
        }
        unsent.reset();
        return this;
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /// Waits until the node has answered everything or has closed the connection.
    ///
    /// @return the first bytes of the replies
    String finish() {
        add("QUIT").send();
        String replies = ended.join();
        close();
        return replies;
    }

    @Override
    public void close() {
        Io.run(() -> socket.close());
    }
}
