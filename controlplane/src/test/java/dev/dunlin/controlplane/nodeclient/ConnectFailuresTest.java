// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisConnectionException;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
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

    @Test
    void givenAHandshakeWithoutAnAnswer_whenExplained_thenTheNodeIsHung() {
        var node = new HostPort("127.0.0.1", 1);
        var silence = new RedisCommandTimeoutException("Connection initialization timed out");

        assertThat(ConnectFailures.explain(node, new ExecutionException(silence), false).isHung())
                .isTrue();
        assertThat(
                        ConnectFailures.explain(
                                        node, new ConnectException("Connection refused"), false)
                                .isHung())
                .isFalse();
    }

    @Test
    void givenAHostNamedRefused_whenItDoesNotAnswer_thenThatIsNoRefusedConnection() {
        var node = new HostPort("refused.example", 1);

        assertThat(
                        Stream.of("Connection refused", "connection timed out: refused.example")
                                .map(text ->
                                        ConnectFailures.explain(
                                                node, new ConnectException(text), false))
                                .map(failure ->
                                        failure.shows(NodeException.Fact.CONNECTION_REFUSED)))
                .containsExactly(true, false);
    }
}
