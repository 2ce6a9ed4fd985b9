// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.RespClient;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.Collectors;

/// A client that sends and reads plain RESP, so that replies can be compared exactly.
public final class RespConnection implements AutoCloseable {

    private final Socket socket;
    private final ReplyInput replies;
    private final DataInputStream in;
    private final OutputStream out;

    public RespConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(20_000);
        replies = new ReplyInput(socket.getInputStream());
        in = new DataInputStream(replies);
        out = socket.getOutputStream();
    }

    /// Sends a command, one byte per char, and waits for its reply.
    public Reply call(List<String> words) throws IOException {
        send(words);
        return read();
    }

    public Reply call(String... words) throws IOException {
        return call(List.of(words));
    }

    /// {@return a number of INFO}
    long info(String field) throws IOException {
        return Long.parseLong(InfoField.value(call("INFO", "everything").string(), field));
    }

    /// {@return the digest of the whole data set}
    public String digest() throws IOException {
        return call("DEBUG", "DIGEST").string();
    }

    /// Makes the server a replica of the one on this port, and waits until its link is up.
    void follow(int port) throws IOException {
        call("REPLICAOF", "127.0.0.1", "" + port);
        awaitLink();
    }

    /// Waits until the server's link to its primary is up.
    public void awaitLink() {
        Await.until(
                "the link is up",
                () -> call("INFO", "replication").string().contains("master_link_status:up"));
    }

    /// {@return the next reply}
    public Reply read() throws IOException {
        return Reply.read(in);
    }

    /// {@return the bytes of the next reply, which `Reply.of` can read}
    byte[] readBytes() throws IOException {
        return replies.reply();
    }

    void send(List<String> words) throws IOException {
        sendAll(List.of(words));
    }

    /// Sends several commands at once.
    void sendAll(List<List<String>> commands) throws IOException {
        sendRaw(
                commands.stream()
                        .map(words -> RespClient.request(words.toArray()))
                        .collect(Collectors.joining()));
    }

    /// Sends bytes as they are, one per char.
    public void sendRaw(String bytes) throws IOException {
        out.write(bytes.getBytes(ISO_8859_1));
    }

    /// {@return everything up to and including this text, one byte per char}
    String readUntil(String end) throws IOException {
        var text = new StringBuilder();
        while (text.length() < end.length()
                || text.lastIndexOf(end) < text.length() - end.length()) {
            text.append((char) in.readUnsignedByte());
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
