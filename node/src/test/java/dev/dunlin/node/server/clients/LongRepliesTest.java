// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Long replies leave before the end of the turn, and under epoll straight from the keyspace.
@ParameterizedClass
@ValueSource(strings = {"io_uring", "epoll", "nio"})
@SuppressWarnings("NullAway") // It does not know how JUnit fills a parameterized class.
class LongRepliesTest {
    @Parameter private String transport;
    @TempDir private Path dir;
    private final SplittableRandom random = new SplittableRandom(1);
    @AutoClose private Node node;
    @AutoClose private RawConnection client;

    @BeforeEach
    void start() throws Exception {
        Needs.transport(transport);
        node = TestNodes.start(dir, "io-transport", transport, "appendonly yes");
        client = new RawConnection(node.port());
        Await.until("the end of loading", () -> client.call("PING").equals("+PONG"));
    }

    @Test
    void givenMoreThanTheSocketTakes_whenTheKeyChangesBeforeItIsRead_thenTheOldValueArrivesWhole() {
        String value = store("k", 24 << 20);

        assertThat(client.send("GET k\r\n").hasReplyWithin(60_000)).isTrue();
        try (var other = new RawConnection(node.port())) {
            assertThat(other.call("SET", "k", "x".repeat(value.length()))).isEqualTo("+OK");
        }

        assertThat(client.reply().equals("$" + value)).isTrue();
        assertThat(client.call("PING")).isEqualTo("+PONG");
    }

    @Test
    void givenPipelinesOfManyClients_whenLongAndShortRepliesMix_thenEachGetsItsOwnInOrder() {
        List<String> values =
                List.of(store("0", 16_383), store("1", 16_384), store("2", 300_000), store("3", 5));
        List<RawConnection> clients =
                Stream.generate(() -> new RawConnection(node.port())).limit(20).toList();
        try {
            for (int round = 1; round <= 10; round++) {
                for (int i = 0; i < clients.size(); i++) {
                    clients.get(i)
                            .send(
                                    "GET %d\r\nINCR n%d\r\nGET %d\r\n"
                                            .formatted((i + round) % 4, i, i % 4));
                }
                for (int i = 0; i < clients.size(); i++) {
                    assertThat(clients.get(i).reply()).isEqualTo("$" + values.get((i + round) % 4));
                    assertThat(clients.get(i).reply()).isEqualTo(":" + round);
                    assertThat(clients.get(i).reply()).isEqualTo("$" + values.get(i % 4));
                }
            }
        } finally {
            clients.forEach(RawConnection::close);
        }
    }

    @Test
    void givenRepliesThatAreSkippedOrNested_whenALongValueIsRead_thenNothingLeavesAhead() {
        String value = store("k", 50_000);

        assertThat(client.send("CLIENT REPLY SKIP\r\nGET k\r\nPING\r\n").reply())
                .isEqualTo("+PONG");
        assertThat(client.call("EVAL", "return #redis.call('GET', 'k')", "0")).isEqualTo(":50000");
        client.call("MULTI");
        client.call("GET", "k");
        assertThat(client.call("EXEC")).isEqualTo("[$" + value + "]");
    }

    @Test
    void givenALongValue_whenItIsRead_thenTheCommandLogHasTheWholeReplyOnce() {
        store("k", 50_000);
        client.call("CONFIG", "SET", "commandlog-reply-larger-than", "20000");

        client.send("GET k\r\nPING\r\n").reply();
        client.reply();

        assertThat(client.call("COMMANDLOG", "LEN", "large-reply")).isEqualTo(":1");
        assertThat(client.call("COMMANDLOG", "GET", "1", "large-reply"))
                .contains(":50010 [$GET $k]");
    }

    @Test
    void givenAShortcutThatSendsAPart_whenAValueIsWritten_thenExactlyTheRestIsKept() {
        String value = "v".repeat(16_383) + "w";
        String whole = "$16384\r\n" + value + "\r\n";
        for (int sent : new int[] {0, 1, 7, 8, 9, 16_391, 16_392, 16_393, 16_394}) {
            var writer = new ReplyWriter(PooledByteBufAllocator.DEFAULT);
            var kept = new StringBuilder();
            writer.shortcut((_, _, _, _) -> sent);

            NativeCopy.run(
                    value.getBytes(ISO_8859_1), address -> writer.bulk(address, value.length()));
            writer.finish(buffer -> {
                kept.append(buffer.toString(ISO_8859_1));
                buffer.release();
            });

            assertThat(kept).hasToString(whole.substring(sent));
        }
    }

    private String store(String key, int length) {
        var bytes = new byte[length];
        random.nextBytes(bytes);
        String value = new String(bytes, ISO_8859_1);
        assertThat(client.call("SET", key, value)).isEqualTo("+OK");
        return value;
    }
}
