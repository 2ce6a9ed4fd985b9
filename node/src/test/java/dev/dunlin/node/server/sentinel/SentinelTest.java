// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lets a Redis Sentinel watch a pair of nodes, as people do who have no cluster.
@SystemTest
class SentinelTest {
    @TempDir private Path dir;

    private ServerProcess node() throws IOException {
        return new ServerProcess(Kind.DUNLIN, dir, 1000, "--cluster-enabled no");
    }

    /// A Sentinel pings once a second. With a limit that short, it now and then takes a healthy node for dead.
    private Process sentinel(int port, int primary) throws IOException {
        Path file = dir.resolve("sentinel.conf");
        Files.writeString(
                file,
                """
                port %d
                bind 127.0.0.1
                dir %s
                sentinel monitor pair 127.0.0.1 %d 1
                sentinel down-after-milliseconds pair 4000
                sentinel failover-timeout pair 12000
                """
                        .formatted(port, dir, primary));
        return Programs.start(
                Programs.builder("redis-server", file, "--sentinel"), dir.resolve("sentinel.log"));
    }

    private static String ask(int port, String... words) {
        try (var c = new RespConnection(port)) {
            return c.call(words).toString();
        } catch (IOException e) {
            return "";
        }
    }

    @Test
    void givenASentinel_whenThePrimaryIsKilled_thenTheReplicaTakesOverAndTheOldOneFollows()
            throws Exception {
        try (var primary = node();
                var replica = node()) {
            Await.until("both answer", () -> primary.answers() && replica.answers());
            replica.ask("REPLICAOF", "127.0.0.1", "" + primary.port());
            replica.awaitLink();
            int port = Ports.free();
            Process sentinel = sentinel(port, primary.port());
            try {
                Await.until(
                        "the sentinel knows the replica",
                        () ->
                                ask(port, "SENTINEL", "replicas", "pair")
                                        .contains("" + replica.port()));
                primary.ask("SET", "a", "1");

                primary.kill();

                Await.until("the replica takes over", replica::isPrimary);
                assertThat(replica.ask("SET", "b", "2")).isEqualTo("+OK");
                primary.start();
                Await.until("the old primary follows", () -> primary.ask("GET", "b").equals("$2"));
            } catch (AssertionError e) {
                throw new AssertionError(
                        Files.readString(dir.resolve("sentinel.log"))
                                + primary.log()
                                + replica.log(),
                        e);
            } finally {
                sentinel.destroy();
                assertThat(sentinel.waitFor(10, TimeUnit.SECONDS)).isTrue();
            }
        }
    }
}
