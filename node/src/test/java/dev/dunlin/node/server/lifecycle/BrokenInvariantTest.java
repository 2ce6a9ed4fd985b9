// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.loop.NextTurn;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.ExpectedErrors;
import io.netty.channel.DefaultEventLoop;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node with a broken invariant must not keep serving: its replica has good data.
@ExpectedErrors({
    "an event loop step failed",
    "node stops because of an internal error (broken invariant)"
})
class BrokenInvariantTest {
    @TempDir Path dir;

    private final CountDownLatch ended = new CountDownLatch(1);
    private final NodeLoop loop = new NodeLoop(new DefaultEventLoop());

    @AfterEach
    void endLoop() {
        loop.eventLoop().shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private Node start() throws Exception {
        return TestNodes.ready(
                TestNodes.start(
                        dir, ended::countDown, "enable-debug-command yes", "appendonly yes"));
    }

    @Test
    void givenTwoClients_whenACommandOfOneBreaksAnInvariant_thenTheNodeEndsForBoth()
            throws Exception {
        try (Node node = start();
                var one = new RawConnection(node.port());
                var other = new RawConnection(node.port())) {
            assertThat(other.call("PING")).isEqualTo("+PONG");

            assertThatThrownBy(() -> one.call("DEBUG", "PANIC"))
                    .isInstanceOf(UncheckedIOException.class);

            assertThat(ended.await(10, TimeUnit.SECONDS)).isTrue();
            assertThatThrownBy(() -> other.call("PING")).isInstanceOf(UncheckedIOException.class);
            assertThatThrownBy(() -> TestNodes.ask(node, "PING"))
                    .isInstanceOf(UncheckedIOException.class);
        }
    }

    @Test
    void givenHalfATransaction_whenTheNodeEnds_thenItsFileHasNothingOfIt() throws Exception {
        assertOnlyAnsweredWritesStay((_, client) ->
                client.send("MULTI\r\nSET b 1\r\nSET c 1\r\nDEBUG PANIC\r\nSET d 1\r\nEXEC\r\n"));
    }

    @Test
    void givenHalfACommandInTheLog_whenTheNodeEnds_thenItClosesItsFileWithoutDelay()
            throws Exception {
        assertOnlyAnsweredWritesStay((node, _) ->
                node.offer(() -> {
                    node.services().replication().log().startCommand(0, 3);
                    throw Invariant.broken("no memory for the log");
                }));
    }

    private void assertOnlyAnsweredWritesStay(BiConsumer<Node, RawConnection> breaking)
            throws Exception {
        try (Node node = start();
                var client = new RawConnection(node.port())) {
            assertThat(client.call("SET", "a", "1")).isEqualTo("+OK");
            breaking.accept(node, client);
            assertThat(ended.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(CompletableFuture.runAsync(node::close))
                    .succeedsWithin(30, TimeUnit.SECONDS);
        }
        try (Node node = start()) {
            assertThat(TestNodes.ask(node, "GET", "a")).isEqualTo("$1");
            assertThat(TestNodes.ask(node, "DBSIZE")).isEqualTo(":1");
        }
    }

    @Test
    void givenWorkBetweenCommands_whenItBreaksAnInvariant_thenTheNodeEnds() throws Exception {
        loop.onBroken(ended::countDown);

        loop.submit(() -> {
            throw Invariant.broken("one and one is three");
        });

        assertThat(ended.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void givenTheStepsThatCloseANode_whenOneFails_thenTheOthersStillRun() {
        loop.callAll(
                () -> {
                    throw Invariant.broken("one and one is three");
                },
                ended::countDown);

        assertThat(ended.getCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"task", "slice", "background"})
    void givenWorkBetweenCommands_whenAnExceptionEscapesIt_thenTheNodeEnds(String kind)
            throws Exception {
        Runnable failing =
                () -> {
                    throw new OutOfMemoryError("as the test wants");
                };
        try (var background = loop.newBackground()) {
            loop.onBroken(ended::countDown);

            switch (kind) {
                case "task" -> loop.submit(failing);
                case "slice" -> loop.submit(() -> NextTurn.run(loop.eventLoop(), failing));
                default -> background.execute(failing);
            }

            assertThat(ended.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }
}
