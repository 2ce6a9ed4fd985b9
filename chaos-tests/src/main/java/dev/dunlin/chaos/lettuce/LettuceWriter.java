// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.lettuce;

import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Uses Lettuce in the way its documentation introduces it for clusters: one connection, one write at a time.
///
/// `LettuceWriter HOST PORT PREFIX KEYS TIMEOUT FIRST` writes the numbers from `FIRST` on to the keys
/// `PREFIX:0`, `PREFIX:1` and so on, in turn. It waits `TIMEOUT` seconds for a reply; with 0, Lettuce's default
/// applies. For each write it prints a line: `ack KEY NUMBER FOUND MS`, where `FOUND` is the number that the key
/// had before (`-` for none), or `fail KEY NUMBER MS ERROR`. Times are those of the system's monotonic clock.
///
/// On the input `read` it stops writing, prints `read KEY FOUND MS` for each key,
/// and ends. When its input is closed, it ends at once.
///
/// Thread: the main thread writes; another one reads the input and sets `reading`.
public final class LettuceWriter {
    private static final long PACE_NS = 5_000_000;
    private static final long AFTER_FAILURE_NS = 20_000_000;

    private static volatile boolean reading;

    private final RedisURI seed;
    private final Duration timeout;
    private final PrintStream out;
    private @Nullable StatefulRedisClusterConnection<String, String> connection;

    private LettuceWriter(RedisURI seed, Duration timeout, PrintStream out) {
        this.seed = seed;
        this.timeout = timeout;
        this.out = out;
    }

    /// Writes until it is told to read.
    public static void main(String[] args) {
        Thread.ofPlatform().daemon().name("orders").start(LettuceWriter::awaitOrders);
        var seed = Login.seed(args[0], Integer.parseInt(args[1]));
        var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        String prefix = args[2] + ":";
        int keys = Integer.parseInt(args[3]);
        var writer = new LettuceWriter(seed, Duration.ofSeconds(Long.parseLong(args[4])), out);
        for (long number = Long.parseLong(args[5]); !reading; number++) {
            writer.write(prefix, (int) (number % keys), number);
        }
        for (int key = 0; key < keys; key++) {
            writer.read(prefix, key);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void awaitOrders() {
        try {
            if (System.in.read() < 0) {
                Runtime.getRuntime().halt(0);
            }
            reading = true;
            while (System.in.read() >= 0) {
                // Skip the rest of the line, and wait until the input is closed.
            }
        } catch (IOException _) {
            // Treated like the end of the input.
        }
        Runtime.getRuntime().halt(0);
    }

    private RedisAdvancedClusterCommands<String, String> commands() {
        StatefulRedisClusterConnection<String, String> open = connection;
        if (open == null) {
            RedisClusterClient client = RedisClusterClient.create(seed);
            client.setOptions(timeout.isZero() ? Login.options().build() : impatient(timeout));
            try {
                open = client.connect();
            } catch (RuntimeException e) {
                client.shutdown();
                throw e;
            }
            connection = open;
        }
        return open.sync();
    }

    /// Options for machines that vanish without closing their connections. By default Lettuce waits
    /// a minute for a reply, and looks up the cluster's nodes again only when a node redirects it.
    private static ClusterClientOptions impatient(Duration timeout) {
        return Login.options()
                .timeoutOptions(TimeoutOptions.enabled(timeout))
                .topologyRefreshOptions(
                        ClusterTopologyRefreshOptions.builder()
                                .enablePeriodicRefresh(timeout)
                                .build())
                .build();
    }

    private void write(String prefix, int key, long number) {
        try {
            String found = commands().setGet(prefix + key, Long.toString(number));
            out.println("ack " + key + ' ' + number + ' ' + orNone(found) + ' ' + nowMs());
            LockSupport.parkNanos(PACE_NS);
        } catch (RuntimeException e) {
            out.println("fail " + key + ' ' + number + ' ' + nowMs() + ' ' + describe(e));
            LockSupport.parkNanos(AFTER_FAILURE_NS);
        }
    }

    /// Tries until it has the value. The program that started this one limits the time.
    private void read(String prefix, int key) {
        while (true) {
            try {
                String found = commands().get(prefix + key);
                out.println("read " + key + ' ' + orNone(found) + ' ' + nowMs());
                return;
            } catch (RuntimeException e) {
                out.println("fail " + key + " 0 " + nowMs() + ' ' + describe(e));
                LockSupport.parkNanos(AFTER_FAILURE_NS);
            }
        }
    }

    private static String orNone(@Nullable String value) {
        return value == null ? "-" : value;
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return (cause.getClass().getSimpleName() + ": " + cause.getMessage()).replace('\n', ' ');
    }
}
