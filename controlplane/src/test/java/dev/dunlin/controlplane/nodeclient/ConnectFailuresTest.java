// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisConnectionException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConnectFailuresTest {
    private static final String LOST = "RedisHandshakeHandler not registered";

    @Test
    void givenTheCauseIsLost_whenConnecting_thenTheNextTryGivesIt() {
        var failures = new ArrayDeque<>(List.of(LOST, "WRONGPASS", "unused"));

        assertThat(causeOf(failures)).isEqualTo("WRONGPASS");
        assertThat(failures).containsExactly("unused");
    }

    @Test
    void givenTheCauseIsAlwaysLost_whenConnecting_thenItEndsAfterThreeTries() {
        var failures = new ArrayDeque<>(List.of(LOST, LOST, LOST, "unused"));

        assertThat(causeOf(failures)).isEqualTo(LOST);
        assertThat(failures).containsExactly("unused");
    }

    private static String causeOf(Queue<String> failures) {
        CompletableFuture<String> result =
                ConnectFailures.withCause(() ->
                        CompletableFuture.failedFuture(
                                new RedisConnectionException(
                                        "Unable to connect",
                                        new IllegalStateException(failures.remove()))));
        return ConnectFailures.rootText(result.exceptionNow());
    }
}
