// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.replication.ProtocolViolation;
import dev.dunlin.formats.replication.RdbTransferParser;
import dev.dunlin.formats.replication.ReplicaStreamParser;
import dev.dunlin.formats.replication.ReplicatedCommand;
import dev.dunlin.formats.replication.SnapshotSink;
import dev.dunlin.formats.resp.MalformedReplyException;
import dev.dunlin.formats.resp.RespClient;
import dev.dunlin.node.resp.RequestParser;
import dev.dunlin.node.resp.Requests;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An input is what a peer sends: requests, replies, a primary's commands, or the framing of a full sync.
///
/// A parser must find the same, whether the bytes come at once or in pieces. No command is run.
final class RespTarget implements FuzzTarget {
    /// Low, so that short inputs reach it.
    private static final int BULK_BYTES_MAX = 100;

    private final CheckedInput memory = new CheckedInput();

    /// @param bytes how many were consumed
    private record Parsed(List<List<String>> commands, long bytes, @Nullable String error) {}

    @Override
    public List<byte[]> samples() {
        String mark = "m".repeat(40);
        return Stream.of(
                        Samples.requests("SET k v", "GET k"),
                        Samples.requests("SELECT 0", "MULTI", "INCR a", "DEL b", "EXEC")
                                + "\n\r\n*0\r\n",
                        Samples.requests("PING", "RESTORE k 0 " + "p".repeat(BULK_BYTES_MAX + 1)),
                        Samples.requests("DEL" + " k".repeat(70)),
                        Samples.requests("DEL" + " k".repeat(4100)),
                        "PING\n".repeat(Requests.BATCH_MAX + 1),
                        "set \"a\\x41\\n\" 'b\\'c'\r\n*-1\r\n",
                        "+OK\r\n-ERR no\r\n:-12\r\n$-1\r\n*2\r\n*1\r\n$1\r\na\r\n:1\r\n",
                        "\n$5\r\nREDIS",
                        "$EOF:" + mark + "\r\nREDIS" + mark)
                .map(Samples::bytes)
                .toList();
    }

    @Override
    public boolean run(byte[] input) throws IOException {
        int piece = 1 + input.length % 7 + input.length / 32;
        Parsed whole = requests(input, input.length, true);
        assertThat(requests(input, piece, true)).isEqualTo(whole);
        assertThat(requests(input, piece, false)).isEqualTo(requests(input, input.length, false));
        assertThat(replicated(input, piece)).isEqualTo(replicated(input, input.length));
        transfer(input, piece);
        HeapUse.check(input.length, () -> replies(input));
        return whole.error() == null;
    }

    private Parsed requests(byte[] input, int piece, boolean authenticated) {
        var parser = new RequestParser();
        var requests = new Requests();
        List<List<String>> commands = new ArrayList<>();
        int consumed = 0;
        for (int arrived = 0; arrived < input.length && parser.error() == null; ) {
            arrived = Math.min(input.length, arrived + piece);
            boolean more = arrived - consumed >= parser.bytesNeeded();
            while (more) {
                long from = memory.put(input, consumed, arrived);
                long end =
                        parser.parse(
                                requests,
                                from,
                                from + arrived - consumed,
                                BULK_BYTES_MAX,
                                authenticated);
                consumed += (int) (end - from);
                for (int i = 0; i < requests.count(); i++) {
                    commands.add(words(requests, i));
                }
                more = requests.isFull();
                requests.clear();
            }
        }
        return new Parsed(commands, consumed, parser.error());
    }

    private static List<String> words(Requests requests, int request) {
        int first = requests.firstArgument(request);
        return IntStream.range(first, first + requests.argumentCount(request))
                .mapToObj(i -> CheckedInput.text(requests.address(i), requests.bytes(i)))
                .toList();
    }

    private Parsed replicated(byte[] input, int piece) {
        List<List<String>> commands = new ArrayList<>();
        var applied = new StringBuilder();
        var handler =
                new ReplicaStreamParser.Handler() {
                    @Override
                    public void onCommand(ReplicatedCommand command) {
                        commands.add(
                                IntStream.range(0, command.argumentCount())
                                        .mapToObj(command::text)
                                        .toList());
                    }

                    @Override
                    public void onApplied(ByteBuf buffer, int index, int length) {
                        applied.append(buffer.toString(index, length, ISO_8859_1));
                    }
                };
        String error = null;
        try (var parser = new ReplicaStreamParser(0, 1 << 20, handler)) {
            for (int at = 0; at < input.length; at += piece) {
                parser.feed(buffer(input, at, piece));
            }
            assertThat(parser.appliedOffset()).isEqualTo(applied.length());
            assertThat(parser.receivedOffset()).isEqualTo(input.length);
        } catch (ProtocolViolation e) {
            error = e.getMessage();
        }
        assertThat(Samples.text(input)).startsWith(applied);
        return new Parsed(commands, applied.length(), error);
    }

    private void transfer(byte[] input, int piece) {
        var data = new StringBuilder();
        var parser =
                new RdbTransferParser(
                        new SnapshotSink() {
                            @Override
                            public void onStart(long totalBytes) {}

                            @Override
                            public void onBytes(ByteBuf buffer, int index, int length) {
                                data.append(buffer.toString(index, length, ISO_8859_1));
                            }

                            @Override
                            public void onEnd() {}
                        });
        try {
            for (int at = 0; at < input.length && !parser.done(); at += piece) {
                parser.feed(buffer(input, at, piece));
            }
        } catch (ProtocolViolation _) {
            return;
        }
        assertThat(Samples.text(input)).contains(data);
        if (parser.done() && !parser.marked()) {
            assertThat(parser.totalBytes()).isEqualTo(data.length());
        }
    }

    private ByteBuf buffer(byte[] input, int from, int piece) {
        int to = Math.min(input.length, from + piece);
        return Unpooled.wrappedBuffer(Memory.buffer(memory.put(input, from, to), to - from));
    }

    private static void replies(byte[] input) throws IOException {
        var in = new ByteArrayInputStream(input);
        try (var client =
                new RespClient(in, OutputStream.nullOutputStream(), in, Integer.MAX_VALUE)) {
            while (in.available() > 0) {
                client.read();
            }
        } catch (MalformedReplyException | EOFException _) {
            // The two refusals.
        }
    }

    @Override
    public void close() {
        memory.close();
    }
}
