// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import dev.dunlin.node.testkit.InfoField;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;

/// A plain blocking client: words out, the reply as text in.
final class RedisClient implements AutoCloseable {
    private final RespClient client;

    RedisClient(int port) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        client = RespClient.connect(new Socket(), address, 20_000, Integer.MAX_VALUE);
    }

    /// {@return the reply} Errors keep their `-`; nil is `(nil)`; arrays are joined by spaces.
    String call(String... words) throws IOException {
        client.send(Arrays.stream(words).map(word -> word.getBytes(ISO_8859_1)).toList());
        client.flush();
        return text(client.read());
    }

    /// {@return one field of INFO}
    String info(String field) throws IOException {
        return InfoField.value(call("INFO", InfoField.section(field)), field);
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Status status -> status.text();
            case Reply.Failure failure -> failure.line();
            case Reply.Int number -> Long.toString(number.value());
            case Reply.Bulk bulk -> bulk.text(ISO_8859_1);
            case Reply.Array array ->
                    array.items().stream().map(RedisClient::text).collect(joining(" "));
            case Reply.NilBulk _ -> "(nil)";
            case Reply.NilArray _ -> "";
        };
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
