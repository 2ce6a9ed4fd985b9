// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command that has succeeded on the primary fails on its replica, because the two data sets differ.
@ExpectedErrors({
    "== CRITICAL ==",
    "node stops because of an internal error (broken invariant)",
    "replica diverged"
})
class PropagationErrorsTest {
    @TempDir private Path dir;

    private final CountDownLatch ended = new CountDownLatch(1);

    private Node pair(Node primary, String behavior) throws Exception {
        Node replica =
                TestNodes.start(
                        dir.resolve("replica"),
                        ended::countDown,
                        "replica-read-only no",
                        "propagation-error-behavior",
                        behavior,
                        "replicaof",
                        "127.0.0.1 " + primary.port());
        TestNodes.awaitLink(replica);
        assertThat(ask(replica, "SET", "k", "a string here")).isEqualTo("+OK");
        return replica;
    }

    private Node primary() throws Exception {
        return TestNodes.start(dir.resolve("primary"), "repl-diskless-sync-delay", "0");
    }

    @Test
    void givenDifferentData_whenACommandOfThePrimaryFails_thenItIsCountedAndAFullSyncRepairsIt()
            throws Exception {
        try (Node primary = primary();
                Node replica = pair(primary, "ignore")) {
            assertThat(ask(primary, "RPUSH", "k", "1")).isEqualTo(":1");
            ask(primary, "SET", "after", "1");

            Await.until(
                    "the next write has arrived", () -> ask(replica, "GET", "after").equals("$1"));
            assertThat(info(replica, "unexpected_error_replies")).isEqualTo("1");
            assertThat(ask(replica, "LLEN", "k")).isEqualTo(":1");
        }
    }

    @ParameterizedTest
    @CsvSource({"panic,yes", "panic-on-replicas,yes", "panic,no"})
    void givenPanicIsWanted_whenACommandOfThePrimaryFails_thenAReadOnlyReplicaEnds(
            String behavior, String readOnly) throws Exception {
        try (Node primary = primary();
                Node replica = pair(primary, behavior)) {
            ask(replica, "CONFIG", "SET", "replica-read-only", readOnly);

            ask(primary, "RPUSH", "k", "1");

            if (readOnly.equals("yes")) {
                assertThat(ended.await(20, TimeUnit.SECONDS)).isTrue();
            } else {
                TestNodes.awaitInfo(replica, "unexpected_error_replies", "1");
                assertThat(ended.getCount()).isEqualTo(1);
            }
        }
    }
}
