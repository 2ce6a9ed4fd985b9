// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Values and arguments that are larger than the Java heap. A command may refuse them, but none may end the node.
@SystemTest
class SmallHeapTest {
    private static final String LONG = "y".repeat(36 << 20);
    private static final List<String> REFUSED =
            List.of(
                    "SORT places ALPHA",
                    "SORT numbers BY long* GET long* STORE k",
                    "GEOSEARCH places FROMLONLAT 1 1 BYRADIUS 5 km",
                    "INCRBYFLOAT long1 1",
                    "MSETEX 1 k LONG EX 100",
                    "XADD k * f LONG",
                    "WATCH LONG",
                    "BLPOP LONG 1",
                    "KEYS LONG",
                    "CONFIG GET LONG",
                    "CLIENT SETNAME LONG",
                    "ZADD k LONG m",
                    "EVAL LONG 0",
                    "LONG");

    @TempDir private Path dir;

    @Test
    void givenMoreThanTheHeapHolds_whenCommandsGetIt_thenTheNodeGoesOn() throws Exception {
        var limits = ServerProcess.memory("32m", "512m");
        try (var node =
                ServerProcess.standalone(
                        limits,
                        dir,
                        "--appendonly yes",
                        "--appendfsync no",
                        "--auto-aof-rewrite-percentage 0")) {
            node.ask("SETRANGE", "long1", Integer.toString(LONG.length()), "1");
            node.ask("RPUSH", "numbers", "1");
            for (int i = 0; i < 80; i++) {
                node.ask("GEOADD", "places", "1", "1", i + "x".repeat(500_000));
            }

            for (String command : REFUSED) {
                String[] words =
                        Stream.of(command.split(" "))
                                .map(word -> word.equals("LONG") ? LONG : word)
                                .toArray(String[]::new);
                assertThat(node.ask(words)).as(command).startsWith("-ERR");
            }
            assertThat(node.ask("EXISTS", "k")).isEqualTo(":0");
            assertThat(node.ask("SETEX", "timed", "100", LONG)).isEqualTo("+OK");
            assertThat(node.ask("SET", "timed", LONG, "EX", "100")).isEqualTo("+OK");

            try (var waiting =
                    new RawConnection(node.port()).send("BLMOVE queue k LEFT LEFT 0\r\n")) {
                Await.until("it waits", () -> node.info("blocked_clients").equals("1"));
                node.ask("RPUSH", "queue", LONG);
                assertThat(waiting.reply().length()).isEqualTo(1 + LONG.length());
            }
        }
    }
}
