// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.PartitionSelectorException;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Clients that write all the time, each to its own keys, and record what was acknowledged.
///
/// Each key gets rising numbers, so that reading it back shows a lost write as well as one that was undone.
final class WriteLoad implements AutoCloseable {
    private static final int WRITERS = 2;
    private static final int KEYS_PER_WRITER = 2_000;

    /// Without a pause, the load takes a whole core.
    private static final long PAUSE_NS = Repetition.of(4_000_000, 0);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final RedisClusterClient client;
    private final StatefulRedisClusterConnection<String, String> connection;
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final List<Thread> threads = new ArrayList<>();

    /// Writes a key, and returns when that is acknowledged.
    @FunctionalInterface
    interface Write {
        String run(RedisClusterCommands<String, String> commands, String key, String value);
    }

    private final Write write;

    WriteLoad(int port) {
        this(RedisURI.builder().withHost("127.0.0.1").withPort(port), RedisClusterCommands::set);
    }

    WriteLoad(RedisURI.Builder address, Write write) {
        this.write = write;
        client = RedisClusterClient.create(address.withTimeout(TIMEOUT).build());
        client.setOptions(
                ClusterClientOptions.builder()
                        .maxRedirects(16)
                        .topologyRefreshOptions(
                                ClusterTopologyRefreshOptions.builder()
                                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                                        .build())
                        .build());
        connection = client.connect();
        for (int writer = 0; writer < WRITERS; writer++) {
            int number = writer;
            threads.add(Thread.ofVirtual().name("writer-" + number).start(() -> write(number)));
        }
    }

    private void write(int writer) {
        long value = 0;
        while (!stopped.get()) {
            String key = "w" + writer + ":" + value % KEYS_PER_WRITER;
            String text = Long.toString(value);
            try {
                routed(() -> write.run(connection.sync(), key, text));
                acknowledged.put(key, value);
                writes.incrementAndGet();
            } catch (RuntimeException e) {
                failures.add(key + "=" + value + ": " + e);
                // Not acknowledged: either value is right now, so this key is no longer checked.
                acknowledged.remove(key);
            }
            value++;
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /// Repeats a command that Lettuce did not send because its topology has no owner for the slot. It can read such a topology
    /// during a failover, and keeps it until the next refresh. Errors from a node are not retried.
    private static String routed(Supplier<String> command) {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return command.get();
            } catch (PartitionSelectorException noOwner) {
                if (System.nanoTime() > deadlineNs) {
                    throw noOwner;
                }
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    /// {@return the connection, for other commands}
    StatefulRedisClusterConnection<String, String> connection() {
        return connection;
    }

    /// Waits until this many more writes were acknowledged.
    void awaitWrites(long more) {
        long goal = writes.get() + more;
        Await.until("writes go on; failures: " + failures, () -> writes.get() >= goal);
    }

    void stop() throws InterruptedException {
        stopped.set(true);
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /// {@return writes that were answered with an error}
    List<String> failures() {
        return List.copyOf(failures);
    }

    /// {@return keys whose last acknowledged value is not there}
    List<String> lostOrWrong() {
        var wrong = new ArrayList<String>();
        acknowledged.forEach((key, value) -> {
            String found = routed(() -> connection.sync().get(key));
            if (!Long.toString(value).equals(found)) {
                wrong.add(key + " is " + found + ", acknowledged " + value);
            }
        });
        return wrong;
    }

    @Override
    public void close() {
        stopped.set(true);
        connection.close();
        client.shutdown(Duration.ZERO, Duration.ofSeconds(2));
    }
}
