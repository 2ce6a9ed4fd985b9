// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.examples.payments.Example;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The part in Dunlin: the rate limit, the idempotency key and the fraud counters, checked by one script.
///
/// Thread: any. All requests share one connection to each primary.
public final class Admission implements AutoCloseable {
    private static final int SEED_NODES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REFRESH = Duration.ofSeconds(1);

    /// A plain HSET would create a key without a TTL if the claim is gone.
    private static final String REMEMBER =
            "if redis.call('EXISTS', KEYS[1]) == 1 then redis.call('HSET', KEYS[1], 'reply', ARGV[1]) end";

    private final RedisClusterClient client;
    private final StatefulRedisClusterConnection<String, String> connection;
    private final String script;
    private final String scriptDigest;

    /// Null on Dunlin, which needs none.
    private final @Nullable AofWaits aofWaits;

    public Admission() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(Admission.class.getResourceAsStream("/admit.lua"))) {
            script = new String(in.readAllBytes(), UTF_8);
        }
        client =
                RedisClusterClient.create(
                        IntStream.range(0, SEED_NODES)
                                .mapToObj(node ->
                                        RedisURI.Builder.redis(
                                                        Example.HOST, Example.DUNLIN_PORT + node)
                                                .withTimeout(TIMEOUT)
                                                .build())
                                .toList());
        client.setOptions(
                ClusterClientOptions.builder()
                        // Commands for a dead primary fail at once, and the client soon finds the
                        // new one.
                        .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                        .topologyRefreshOptions(
                                ClusterTopologyRefreshOptions.builder()
                                        .enablePeriodicRefresh(REFRESH)
                                        .adaptiveRefreshTriggersTimeout(REFRESH)
                                        .build())
                        .build());
        connection = client.connect();
        scriptDigest = connection.sync().digest(script);
        boolean dunlin = connection.sync().info("server").contains("dunlin_version:");
        aofWaits = dunlin ? null : new AofWaits(client.connect());
    }

    /// {@return the reply, or nothing if the request has claimed its key and must go to the ledger}
    public Optional<Reply> admit(Payment payment) {
        String[] keys = {key(payment, "rate"), claim(payment), key(payment, "velocity")};
        String[] arguments = {
            payment.payee() + " " + payment.cents(), Long.toString(payment.cents())
        };
        Runnable untilSynced =
                aofWaits == null ? () -> {} : aofWaits.prepare(key(payment, "synced"));
        List<String> verdict;
        try {
            verdict =
                    connection
                            .sync()
                            .evalsha(scriptDigest, ScriptOutputType.MULTI, keys, arguments);
        } catch (RedisNoScriptException _) {
            verdict = connection.sync().eval(script, ScriptOutputType.MULTI, keys, arguments);
        }
        untilSynced.run();
        return switch (verdict.getFirst()) {
            case "ADMITTED" -> Optional.empty();
            case "ANSWERED" -> Optional.of(Reply.decode(verdict.get(1)));
            case "IN_PROGRESS" -> Optional.of(Reply.IN_PROGRESS);
            case "KEY_REUSED" -> Optional.of(Reply.KEY_REUSED);
            case "RATE_LIMITED" -> Optional.of(Reply.RATE_LIMITED);
            case "SUSPICIOUS" -> Optional.of(Reply.SUSPICIOUS);
            default -> throw new IllegalStateException("admit.lua has returned " + verdict);
        };
    }

    /// Stores the reply for duplicates, without waiting. If that fails, the ledger gives them the same reply.
    public void remember(Payment payment, Reply reply) {
        connection
                .async()
                .eval(
                        REMEMBER,
                        ScriptOutputType.VALUE,
                        new String[] {claim(payment)},
                        reply.encode());
    }

    private static String claim(Payment payment) {
        return key(payment, "payment:" + payment.key());
    }

    private static String key(Payment payment, String name) {
        return "{" + payment.payer() + "}:" + name;
    }

    @Override
    public void close() {
        if (aofWaits != null) {
            aofWaits.close();
        }
        connection.close();
        client.shutdown();
    }
}
