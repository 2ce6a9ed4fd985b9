// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;

/// A blocking connection to one server, in RESP2. It does not log in, retry or follow redirects.
///
/// An error reply is returned as a [Reply.Failure]. After an [IOException] the caller must close the client.
///
/// Thread: one reader and one writer.
public final class RespClient implements Closeable {
    private static final byte[] LINE_END = {'\r', '\n'};

    private final ReplyReader replies;
    private final OutputStream out;
    private final Closeable connection;

    /// Uses a connection that the caller has opened. The streams should be buffered. No byte beyond a reply is read.
    ///
    /// @param lengthMax the most bytes of a bulk string, and the most items of an array, that a reply may have
    public RespClient(InputStream in, OutputStream out, Closeable connection, long lengthMax) {
        this.replies = new ReplyReader(in, lengthMax);
        this.out = out;
        this.connection = connection;
    }

    /// Connects a socket, which may be one for TLS. The socket is closed on failure.
    ///
    /// @param timeoutMs for connecting and for each read; 0 for none
    /// @param lengthMax the most bytes of a bulk string, and the most items of an array, that a reply may have
    public static RespClient connect(
            Socket socket, InetSocketAddress address, int timeoutMs, long lengthMax)
            throws IOException {
        try {
            socket.connect(address, timeoutMs);
            socket.setSoTimeout(timeoutMs);
            socket.setTcpNoDelay(true);
            return new RespClient(
                    UnlockedStreams.buffered(socket.getInputStream()),
                    UnlockedStreams.buffered(socket.getOutputStream()),
                    socket,
                    lengthMax);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Sends a command whose words are encoded as UTF-8, and waits for its reply.
    public Reply call(String... words) throws IOException {
        send(Arrays.stream(words).map(word -> word.getBytes(UTF_8)).toList());
        flush();
        return read();
    }

    /// Adds a command to those that the next [#flush] sends at the latest.
    public void send(List<byte[]> words) throws IOException {
        out.write(("*" + words.size() + "\r\n").getBytes(US_ASCII));
        for (byte[] word : words) {
            out.write(("$" + word.length + "\r\n").getBytes(US_ASCII));
            out.write(word);
            out.write(LINE_END);
        }
    }

    public void flush() throws IOException {
        out.flush();
    }

    /// Also reads the nil, maps, sets and pushes of RESP3 from now on, in the forms that RESP2 has for them. The caller sends HELLO.
    public void acceptResp3() {
        replies.acceptResp3();
    }

    /// Waits for the next reply.
    ///
    /// @throws java.io.EOFException if the server has closed the connection
    /// @throws MalformedReplyException if the reply is not RESP2, or is over a limit
    public Reply read() throws IOException {
        return replies.read();
    }

    /// Closes the connection. Commands that were not flushed are dropped.
    @Override
    public void close() throws IOException {
        connection.close();
    }
}
