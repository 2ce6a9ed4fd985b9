// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;

/// A blocking client that sends many requests at once and reads their replies, for
/// loads in which the next request depends on the last reply.
///
/// Keys are numbers; a value is one byte repeated.
///
/// Thread: one.
public final class BatchClient implements AutoCloseable {
    private static final int NO_TIMEOUT = 0;
    private static final byte[] GET = "GET".getBytes(ISO_8859_1);
    private static final byte[] SET = "SET".getBytes(ISO_8859_1);
    private static final byte[] DEL = "DEL".getBytes(ISO_8859_1);

    private final RespClient client;
    private byte[] value = {};

    /// Connects to 127.0.0.1:`port`.
    public BatchClient(int port) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        client = RespClient.connect(new Socket(), address, NO_TIMEOUT, Integer.MAX_VALUE);
    }

    /// Asks for keys.
    ///
    /// @param there gets whether each key exists
    public void get(long[] keys, int count, boolean[] there) throws IOException {
        for (int i = 0; i < count; i++) {
            client.send(List.of(GET, name(keys[i])));
        }
        client.flush();
        for (int i = 0; i < count; i++) {
            there[i] = readBulk();
        }
    }

    /// Sets keys to values of these lengths.
    public void set(long[] keys, int count, int[] bytes) throws IOException {
        for (int i = 0; i < count; i++) {
            if (value.length != bytes[i]) {
                value = new byte[bytes[i]];
                Arrays.fill(value, (byte) 'v');
            }
            client.send(List.of(SET, name(keys[i]), value));
        }
        client.flush();
        for (int i = 0; i < count; i++) {
            expect('+');
        }
    }

    /// Deletes keys.
    public void delete(long[] keys, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            client.send(List.of(DEL, name(keys[i])));
        }
        client.flush();
        for (int i = 0; i < count; i++) {
            expect(':');
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }

    private static byte[] name(long key) {
        return ("key:" + key).getBytes(ISO_8859_1);
    }

    private void expect(char type) throws IOException {
        String line = client.read().line();
        if (line.charAt(0) != type) {
            throw new WrongReply("expected a reply of type '" + type + "' and got: " + line);
        }
    }

    private boolean readBulk() throws IOException {
        Reply reply = client.read();
        return switch (reply) {
            case Reply.Bulk _ -> true;
            case Reply.NilBulk _ -> false;
            default -> throw new WrongReply("expected a value and got: " + reply.line());
        };
    }
}
