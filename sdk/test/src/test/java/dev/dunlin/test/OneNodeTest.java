// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

class OneNodeTest {
    @Test
    void givenAFixedClock_whenTimeIsTurnedForward_thenKeysFieldsAndScriptsFollow() {
        Instant start = Instant.ofEpochSecond(1_000_000_000);
        try (Dunlin dunlin = Dunlin.node().clock(InstantSource.fixed(start)).start();
                Jedis jedis = Clients.of(dunlin)) {
            jedis.set("key", "v", SetParams.setParams().ex(60));
            jedis.hset("hash", Map.of("goes", "v", "stays", "v"));
            jedis.hexpire("hash", 60, "goes");

            dunlin.advanceTime(Duration.ofSeconds(59));
            assertThat(jedis.pttl("key")).isEqualTo(1000);
            dunlin.advanceTime(Duration.ofSeconds(2));

            assertThat(jedis.get("key")).isNull();
            assertThat(jedis.hkeys("hash")).containsExactly("stays");
            assertThat(jedis.eval("return redis.call('time')[1]")).isEqualTo("1000000061");
            assertThat(jedis.eval("return redis.call('xadd', 's', '*', 'f', 'v')"))
                    .isEqualTo("1000000061000-0");
            assertThat(dunlin.clock().instant()).isEqualTo(start.plusSeconds(61));
            assertThatThrownBy(() -> dunlin.advanceTime(Duration.ofMillis(-1)))
                    .hasMessageContaining("only be turned forward");
            assertThatThrownBy(() -> dunlin.advanceTime(Duration.ofSeconds(Long.MAX_VALUE)))
                    .hasMessageContaining("up to 4000-01-01");
        }
    }

    @Test
    void givenAnAppendOnlyFile_whenShutDownAndStarted_thenItHasItsPortAndData() {
        try (Dunlin dunlin = Dunlin.node().config("appendonly yes").start()) {
            DunlinNode node = dunlin.primaryOf("key");
            try (Jedis jedis = Clients.of(node)) {
                jedis.set("key", "v");
                jedis.shutdown();
            }
            Waits.whileMissing(() -> Optional.of("it runs").filter(_ -> node.isRunning()));
            node.start();
            try (Jedis jedis = Clients.of(node)) {
                assertThat(jedis.get("key")).isEqualTo("v");
            }
        }
    }

    @Test
    void givenAnOddPassword_whenUsed_thenUriFlushAndSpringHaveIt() {
        try (Dunlin dunlin = Dunlin.node().config("requirepass 'ü €@:/+%\"'").start();
                Jedis jedis = Clients.of(dunlin)) {
            jedis.set("key", "v");
            dunlin.flushAll();
            assertThat(jedis.dbSize()).isZero();
            Map<String, Object> properties = new HashMap<>();
            dunlin.springProperties((name, value) -> properties.put(name, value.get()));
            assertThat(properties)
                    .containsEntry("spring.data.redis.password", "ü €@:/+%\"")
                    .containsEntry("spring.data.redis.port", dunlin.port());
        }
    }

    @Test
    void givenANode_whenClosedTwice_thenNothingIsLeft() {
        Dunlin dunlin = Dunlin.node().start();
        DunlinNode node = dunlin.nodes().getFirst();
        dunlin.close();
        dunlin.close();

        assertThat(node.directory().getParent()).doesNotExist();
        assertThatThrownBy(node::start).hasMessageContaining("has been closed");
        assertThatThrownBy(dunlin::flushAll).hasMessageContaining("no node is running");
        awaitNoNodeThread();
    }

    @Test
    void givenAPortThatIsTaken_whenStarted_thenItIsNamedAndNoThreadIsLeft() {
        try (Dunlin other = Dunlin.node().start()) {
            assertThatThrownBy(Dunlin.node().config("http-port " + other.port())::start)
                    .hasMessageContaining("cannot listen on 127.0.0.1:" + other.port());
        }
        awaitNoNodeThread();
    }

    @Test
    void givenWrongWishes_whenStarted_thenEachIsNamed() {
        assertThatThrownBy(Dunlin.node().config("maxmemory much")::start)
                .hasMessageContaining("maxmemory much");
        assertThatThrownBy(Dunlin.node().config("cluster-enabled yes")::start)
                .hasMessageContaining("sets 'cluster-enabled' itself");
        assertThatThrownBy(() -> Dunlin.cluster(0, 1)).hasMessageContaining("at least 1");
        assertThatThrownBy(() -> Dunlin.cluster(2, Integer.MAX_VALUE))
                .hasMessageContaining("at most 64");
    }

    @Test
    void givenAStoppedNode_whenItsPortIsWanted_thenAnotherIsGiven() throws IOException {
        try (Dunlin dunlin = Dunlin.node().start()) {
            dunlin.nodes().getFirst().stop();
            try (ReservedPort port = ReservedPort.from(dunlin.port())) {
                assertThat(port.number()).isNotEqualTo(dunlin.port());
            }
        }
    }

    @Test
    void givenAnotherServer_whenItsPortIsWanted_thenAnotherIsGiven() throws IOException {
        try (var server = new ServerSocket()) {
            try (ReservedPort free = ReservedPort.any()) {
                server.bind(
                        new InetSocketAddress(
                                InetAddress.ofLiteral(ReservedPort.HOST), free.number()));
            }
            try (ReservedPort port = ReservedPort.from(server.getLocalPort())) {
                assertThat(port.number()).isNotEqualTo(server.getLocalPort());
            }
        }
    }

    private static void awaitNoNodeThread() {
        Waits.whileMissing(() ->
                Thread.getAllStackTraces().keySet().stream()
                        .map(Thread::getName)
                        .filter(name -> name.matches("(node|http|cluster-bus)-.*"))
                        .findAny());
    }
}
