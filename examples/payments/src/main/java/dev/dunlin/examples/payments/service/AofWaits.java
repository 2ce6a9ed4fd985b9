// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lettuce.core.RedisException;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.IntegerListOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Only for Redis: waits until a primary and its replica have synced all earlier writes. Dunlin's lossless mode does that before each reply.
///
/// WAITAOF blocks its connection. So the waits have connections of their own, and the requests that arrive during one wait share the next.
///
/// Thread: any.
final class AofWaits implements AutoCloseable {
    private static final long WAIT_MS = 2000;
    private static final long SILENCE_MS = 3 * WAIT_MS;
    private static final ProtocolKeyword WAITAOF = () -> "WAITAOF".getBytes(US_ASCII);

    private final StatefulRedisClusterConnection<String, String> connection;
    private final Map<String, Primary> primaries = new ConcurrentHashMap<>();

    AofWaits(StatefulRedisClusterConnection<String, String> connection) {
        this.connection = connection;
    }

    /// Call this before the write, so that a failover in between makes the wait fail.
    ///
    /// @param marker a key in the slot of the write, which may be overwritten
    /// @return the wait, which throws [RedisException] unless both nodes have synced
    Runnable prepare(String marker) {
        RedisClusterNode node =
                connection.getPartitions().getMasterBySlot(SlotHash.getSlot(marker));
        if (node == null) {
            throw new RedisException("no primary serves " + marker);
        }
        RedisAsyncCommands<String, String> commands =
                connection.getConnection(node.getNodeId()).async();
        Primary primary = primaries.computeIfAbsent(node.getNodeId(), _ -> new Primary());
        return () -> {
            try {
                primary.nextWait(commands, marker).join();
            } catch (CompletionException e) {
                throw new RedisException("the write may be lost: " + e.getCause(), e);
            }
        };
    }

    private static final class Primary {
        private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        private @Nullable CompletableFuture<?> unsent;

        synchronized CompletableFuture<?> nextWait(
                RedisAsyncCommands<String, String> commands, String marker) {
            if (unsent != null) {
                return unsent;
            }
            var turn = new CompletableFuture<Void>();
            CompletableFuture<?> before = last;
            last = turn.thenCompose(_ -> send(commands, marker));
            unsent = last;
            var _ =
                    before.whenComplete((_, _) -> {
                        closeBatch();
                        turn.complete(null);
                    });
            return last;
        }

        private synchronized void closeBatch() {
            unsent = null;
        }
    }

    private static CompletableFuture<Void> send(
            RedisAsyncCommands<String, String> commands, String marker) {
        // WAITAOF covers what was logged up to the last write of its connection.
        CompletableFuture<String> marked =
                commands.set(marker, "", SetArgs.Builder.px(WAIT_MS)).toCompletableFuture();
        // A replica reports before it syncs, and unasked only once a second. After WAIT it has
        // synced, so WAITAOF need not wait for that.
        var _ = commands.waitForReplication(1, WAIT_MS);
        return commands.dispatch(
                        WAITAOF,
                        new IntegerListOutput<>(StringCodec.UTF8),
                        new CommandArgs<>(StringCodec.UTF8).add(1).add(1).add(WAIT_MS))
                .toCompletableFuture()
                .thenAcceptBoth(marked, (copies, _) -> requireBoth(copies))
                .orTimeout(SILENCE_MS, TimeUnit.MILLISECONDS);
    }

    private static void requireBoth(List<Long> copies) {
        if (copies.contains(0L)) {
            throw new RedisException("WAITAOF has returned " + copies);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
