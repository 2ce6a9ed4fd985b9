// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Connections;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.formats.resp.RespClient;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// One client of a crowd. It sends a whole round before it reads, and sends it again only after a redirect.
///
/// Thread: its own, which is virtual, so that an interrupt ends a read or a write.
final class CrowdClient implements Closeable {
    private static final int PART_BYTES = 16 << 10;

    /// An error reply, after which the connection still works.
    static final class Refusal extends IOException {
        private static final long serialVersionUID = 1;

        Refusal(String error) {
            super(error);
        }
    }

    private record Link(Socket socket, RespClient requests, Replies replies) {}

    private final Load load;
    private Link link;

    CrowdClient(Load load, int port) throws IOException {
        this.load = load;
        link = connect(load, port);
    }

    /// {@return the first four bytes of each bulk string, if the load takes jobs}
    ///
    /// @throws IOException if a reply is an error, or the replies do not have `replyBytes`
    List<Integer> exchange(Supplier<Stream<Request>> round, long replyBytes)
            throws IOException, InterruptedException {
        while (true) {
            Replies.Summary summary = link.replies.read(send(round.get()));
            List<String> errors = summary.errors();
            // ASK and TRYAGAIN end with the migration of the slot.
            String redirect =
                    errors.stream()
                            .filter(error -> error.matches("(MOVED|ASK|TRYAGAIN) .*"))
                            .findFirst()
                            .orElse("");
            for (String error : errors) {
                if (redirect.isEmpty() || !error.matches("(MOVED|ASK|TRYAGAIN|EXECABORT) .*")) {
                    throw new Refusal(error);
                }
            }
            if (errors.isEmpty()) {
                if (summary.bulkBytes() != replyBytes) {
                    throw new IOException(
                            "the replies had " + summary.bulkBytes() + " bytes, not " + replyBytes);
                }
                return summary.numbers();
            }
            int port =
                    redirect.startsWith("MOVED")
                            ? Integer.parseInt(redirect.substring(redirect.lastIndexOf(':') + 1))
                            : link.socket.getPort();
            close();
            Waits.pause();
            link = connect(load, port);
        }
    }

    /// {@return how many requests were sent}
    private int send(Stream<Request> round) throws IOException {
        int count = 0;
        for (Iterator<Request> each = round.iterator(); each.hasNext(); count++) {
            link.requests.send(each.next().words());
        }
        link.requests.flush();
        return count;
    }

    private static Link connect(Load load, int port) throws IOException {
        var socket = new Socket(Connections.address(port).getAddress(), port);
        socket.setTcpNoDelay(true);
        var slow = new Throttle(load.timing().slowMs(), load.timing().bytesPerSecond());
        var none = new Throttle(0, 0);
        boolean uploads = load.kind().uploads();
        OutputStream out = inParts(socket.getOutputStream(), uploads ? slow : none);
        var requests =
                new RespClient(
                        InputStream.nullInputStream(),
                        new BufferedOutputStream(out, PART_BYTES),
                        socket,
                        0);
        var replies =
                new Replies(
                        socket.getInputStream(), uploads ? none : slow, load.kind().takesJobs());
        return new Link(socket, requests, replies);
    }

    private static OutputStream inParts(OutputStream socket, Throttle throttle) {
        return new FilterOutputStream(socket) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int sent = 0; sent < length; sent += PART_BYTES) {
                    int part = Math.min(PART_BYTES, length - sent);
                    socket.write(bytes, offset + sent, part);
                    throttle.moved(part);
                }
            }
        };
    }

    @Override
    public void close() throws IOException {
        link.socket.close();
    }
}
