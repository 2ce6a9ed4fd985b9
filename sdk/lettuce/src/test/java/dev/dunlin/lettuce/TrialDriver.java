// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Scanner;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the calls that `bin/dev once` writes to standard input, with this package (`once`) or with Lettuce alone (`plain`).
public final class TrialDriver {
    private static final String SCRIPT =
            "redis.call('RPUSH', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[1])";
    private static final String TEMPORARY =
            "(CLUSTERDOWN|TRYAGAIN|LOADING|NOREPLICAS|MOVED|ASK|EXECABORT) .*";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final boolean once;
    private final StatefulRedisClusterConnection<String, String> connection;
    private final RedisAdvancedClusterCommands<String, String> redis;

    private TrialDriver(boolean once, StatefulRedisClusterConnection<String, String> connection) {
        this.once = once;
        this.connection = connection;
        redis = connection.sync();
    }

    /// @param arguments `once` or `plain`, and the seeds
    public static void main(String[] arguments) {
        boolean once = arguments[0].equals("once");
        var seeds =
                Stream.of(arguments[1].split(",", -1))
                        .map(address -> RedisURI.create("redis://" + address))
                        .toList();
        try (var client = once ? ExactlyOnce.clusterClient(seeds) : plainClient(seeds);
                var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            var driver = new TrialDriver(once, retry(client::connect));
            System.out.println("ready");
            var lines = new Scanner(System.in, StandardCharsets.US_ASCII);
            while (lines.hasNextLine()) {
                String[] words = lines.nextLine().split(" ", -1);
                callers.execute(() ->
                        System.out.println(
                                words[0] + " " + driver.answer(words[1], words[2], words[3])));
            }
        }
    }

    private static RedisClusterClient plainClient(List<RedisURI> seeds) {
        seeds.forEach(seed -> seed.setTimeout(TIMEOUT));
        var client = RedisClusterClient.create(seeds);
        client.setOptions(
                ExactlyOnce.clusterOptions()
                        .timeoutOptions(TimeoutOptions.enabled(TIMEOUT))
                        .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                        .build());
        return client;
    }

    private String answer(String operation, String key, String value) {
        try {
            Object reply =
                    once ? run(operation, key, value) : retry(() -> run(operation, key, value));
            return "ok " + reply;
        } catch (UnknownOutcomeException e) {
            return "unknown " + e.toString().replace('\n', ' ');
        } catch (RuntimeException e) {
            return "error " + e.toString().replace('\n', ' ');
        }
    }

    private Object run(String operation, String key, String value) {
        return switch (operation) {
            case "incr" -> redis.incr(key);
            case "rpush" -> redis.rpush(key, value);
            case "lpop" -> Objects.requireNonNullElse(redis.lpop(key), "nil");
            case "setnx" ->
                    Objects.requireNonNullElse(redis.set(key, value, SetArgs.Builder.nx()), "nil");
            case "multi" ->
                    transaction(key, value).stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(" "));
            case "script" -> script(new String[] {key, key + ":log"}, value);
            default -> throw new IllegalArgumentException("no operation " + operation);
        };
    }

    private Long script(String[] keys, String value) {
        try {
            return redis.evalsha(redis.digest(SCRIPT), ScriptOutputType.INTEGER, keys, value);
        } catch (RedisNoScriptException _) {
            return redis.eval(SCRIPT, ScriptOutputType.INTEGER, keys, value);
        }
    }

    private TransactionResult transaction(String key, String value) {
        Consumer<RedisClusterAsyncCommands<String, String>> body =
                queue -> {
                    var _ = queue.incr(key);
                    var _ = queue.rpush(key + ":log", value);
                };
        var result = once ? ExactlyOnce.transaction(connection, body) : plainTransaction(key, body);
        return LettuceFutures.awaitOrCancel(result, 0, TimeUnit.SECONDS);
    }

    private RedisFuture<TransactionResult> plainTransaction(
            String key, Consumer<RedisClusterAsyncCommands<String, String>> body) {
        var primary = connection.getPartitions().getMasterBySlot(SlotHash.getSlot(key));
        if (primary == null) {
            throw new RedisException("no node has the slot of " + key);
        }
        var node = connection.getConnection(primary.getNodeId()).async();
        synchronized (this) {
            var _ = node.multi();
            body.accept(node);
            return node.exec();
        }
    }

    private static <T> T retry(Supplier<T> command) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            try {
                return command.get();
            } catch (RedisException e) {
                boolean permanent =
                        e instanceof RedisCommandExecutionException
                                && !String.valueOf(e.getMessage()).matches(TEMPORARY);
                if (permanent || System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            }
        }
    }
}
