// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.benchmarks.load.ReplyReader;
import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// A blocking connection that sends encoded requests in batches.
///
/// Thread: one.
final class CaseClient implements Closeable {
    private static final int TIMEOUT_MS = 120_000;
    private static final int READ_BYTES = 64 * 1024;

    private final Socket socket = new Socket();
    private final RespClient client;
    private final ReplyReader counter = ReplyReader.ofAnyType();
    private byte[] input = {};

    /// Connects to 127.0.0.1:`port`.
    CaseClient(int port) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        client = RespClient.connect(socket, address, TIMEOUT_MS, Integer.MAX_VALUE);
        client.acceptResp3();
    }

    /// Sends the requests of some operations, and only counts the replies.
    ///
    /// @return bytes sent and received
    /// @throws WrongReply at an error reply
    long run(Requests requests, int first, int count) throws IOException {
        long bytes = send(requests, first, count);
        if (input.length == 0) {
            input = new byte[READ_BYTES];
        }
        var segment = MemorySegment.ofArray(input);
        for (int missing = count * requests.origins().size(); missing > 0; ) {
            int length = socket.getInputStream().read(input);
            if (length < 0) {
                throw new IOException("the server has closed the connection");
            }
            missing -= counter.read(segment, length);
            bytes += length;
        }
        return bytes;
    }

    /// {@return the replies to the requests of some operations}
    List<Reply> ask(Requests requests, int first, int count) throws IOException {
        send(requests, first, count);
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < count * requests.origins().size(); i++) {
            replies.add(client.read());
        }
        return replies;
    }

    /// {@return the reply to a request, both with one char per byte}
    ///
    /// @throws WrongReply unless it is a bulk string or an integer
    String answer(List<String> request) throws IOException {
        client.send(bytes(request));
        client.flush();
        return switch (client.read()) {
            case Reply.Bulk bulk -> bulk.text(ISO_8859_1);
            case Reply.Int number -> Long.toString(number.value());
            case Reply other -> throw new WrongReply(request.getFirst() + ": " + other.line());
        };
    }

    /// Sends a request that may block, without waiting for its reply.
    void begin(List<String> request) throws IOException {
        // Both arrive together, so the server has read the request when PING is answered.
        client.send(bytes(List.of("PING")));
        client.send(bytes(request));
        client.flush();
        client.read();
    }

    /// Drops what has arrived, such as published messages.
    void drain() throws IOException {
        var in = socket.getInputStream();
        for (int waiting = in.available(); waiting > 0; waiting = in.available()) {
            in.skipNBytes(waiting);
        }
    }

    private int send(Requests requests, int first, int count) throws IOException {
        int length = requests.offset(first + count) - requests.offset(first);
        socket.getOutputStream().write(requests.array(), requests.offset(first), length);
        return length;
    }

    private static List<byte[]> bytes(List<String> request) {
        return request.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
