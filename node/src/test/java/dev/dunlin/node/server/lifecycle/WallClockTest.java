// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lifecycle;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Somebody sets the clock of a machine. Keys expire by the new date, and nothing else changes.
class WallClockTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir private Path dir;

    private final AtomicLong primaryAheadMs = new AtomicLong();
    private final AtomicLong replicaAheadMs = new AtomicLong();

    @Test
    void givenAReplica_whenAnyClockIsSetByAnHour_thenOnlyExpiryNotices() throws Exception {
        try (var primary =
                        TestNodes.start(
                                dir.resolve("primary"),
                                () -> System.currentTimeMillis() + primaryAheadMs.get(),
                                "appendonly yes",
                                "repl-diskless-sync-delay 0");
                var replica =
                        TestNodes.start(
                                dir.resolve("replica"),
                                () -> System.currentTimeMillis() + replicaAheadMs.get(),
                                "replicaof",
                                "127.0.0.1 " + primary.port())) {
            TestNodes.awaitLink(replica);
            for (AtomicLong clock : new AtomicLong[] {primaryAheadMs, replicaAheadMs}) {
                for (long hours : new long[] {1, 0, -1, 0}) {
                    clock.set(hours * HOUR_MS);
                    assertNothingIsDisturbed(primary);
                }
            }
            assertThat(info(primary, "sync_full")).isEqualTo("1");
            assertThat(info(primary, "sync_partial_ok")).isEqualTo("0");

            ask(primary, "SET", "k", "v", "EX", "1800");
            primaryAheadMs.set(HOUR_MS);
            Await.until("it has expired", 10_000, () -> ask(primary, "GET", "k").equals("$-1"));
        }
    }

    private static void assertNothingIsDisturbed(Node primary) {
        try (var c = new RawConnection(primary.port())) {
            assertThat(c.call("SET", "before", "1")).isEqualTo("+OK");
            assertThat(c.call("WAIT", "1", "20000")).isEqualTo(":1");
            // There is one replica, so this waits until its time is over. Several ticks pass
            // meanwhile.
            assertThat(c.call("WAIT", "2", "250")).isEqualTo(":1");
            assertThat(c.call("WAITAOF", "1", "0", "20000")).isEqualTo("[:1 :0]");
        }
        assertThat(Long.parseLong(info(primary, "uptime_in_seconds")))
                .isBetween(0L, HOUR_MS / 2000);
        assertThat(info(primary, "slave0")).contains("state=online").contains("lag=");
    }
}
