// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crowd;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.traffic.Workers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// What the clients of a crowd do. Each connects again when it was disconnected.
final class CrowdClients {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long HANG_NS = Duration.ofSeconds(20).toNanos();
    private static final long READ_NOTHING_NS = Duration.ofSeconds(5).toNanos();
    private static final long RETRY_NS = Duration.ofMillis(50).toNanos();
    private static final int LARGE_BYTES_MAX = 8 << 20;
    private static final int LARGE_KEYS = 8;

    private final InetSocketAddress node;
    private final ReplyCounts replies;

    /// How long a client waits between two commands, so that the CPU is not the limit.
    private final long pauseNs;

    CrowdClients(InetSocketAddress node, ReplyCounts replies, Duration pause) {
        this.node = node;
        this.replies = replies;
        this.pauseNs = pause.toNanos();
    }

    /// One connection, from connecting to the first failure.
    @FunctionalInterface
    private interface Conversation {
        void run(PipelineClient client, BooleanSupplier stopped) throws IOException;
    }

    private Workers.Body again(Conversation conversation) {
        return stopped -> {
            while (!stopped.getAsBoolean()) {
                try (var client = new PipelineClient(node, TIMEOUT)) {
                    conversation.run(client, stopped);
                } catch (IOException closed) {
                    replies.count("connections closed");
                    LockSupport.parkNanos(RETRY_NS);
                }
            }
        };
    }

    /// Uses values of all types.
    Workers.Body mixed(long seed) {
        var commands = new MixedCommands(new SplittableRandom(seed));
        return again((client, stopped) -> {
            while (!stopped.getAsBoolean()) {
                replies.reply(client.ask(commands.next()));
                LockSupport.parkNanos(pauseNs);
            }
        });
    }

    /// Sets and reads values of some megabytes.
    Workers.Body large(long seed) {
        var random = new SplittableRandom(seed);
        return again((client, stopped) -> {
            while (!stopped.getAsBoolean()) {
                String key = largeKey(random);
                String value = "x".repeat(random.nextInt(LARGE_BYTES_MAX));
                replies.reply(client.ask("SET", key, value));
                replies.reply(client.ask("GET", largeKey(random)));
                replies.reply(client.ask("DEL", largeKey(random)));
                LockSupport.parkNanos(100 * pauseNs);
            }
        });
    }

    private static String largeKey(SplittableRandom random) {
        return "large:" + random.nextInt(LARGE_KEYS);
    }

    /// Asks for large values and does not read them.
    Workers.Body slowReader(long seed) {
        var random = new SplittableRandom(seed);
        return again((client, stopped) -> {
            for (int i = 0; i < 20; i++) {
                client.send("GET", largeKey(random));
            }
            rest(READ_NOTHING_NS, stopped);
        });
    }

    /// Asks for the whole data set as a replica does, and hangs.
    Workers.Body hungReplica() {
        return again((client, stopped) -> {
            client.send("PSYNC", "?", "-1");
            rest(HANG_NS, stopped);
        });
    }

    /// Keeps many connections open, and uses one after the other. On a slow machine it goes on until it has reached a limit.
    Workers.Body crowd(int connections) {
        return stopped -> {
            var open = new ArrayDeque<PipelineClient>();
            boolean refused = false;
            while (!stopped.getAsBoolean() || (!refused && open.size() < connections)) {
                try {
                    PipelineClient next =
                            open.size() < connections
                                    ? new PipelineClient(node, TIMEOUT)
                                    : open.removeFirst();
                    open.addLast(next);
                    Reply reply = next.ask("PING");
                    replies.reply(reply);
                    if (reply instanceof Reply.Failure) {
                        refused = true;
                        open.removeLast().close();
                        LockSupport.parkNanos(RETRY_NS);
                    }
                } catch (IOException closed) {
                    refused = true;
                    replies.count("connections closed");
                    LockSupport.parkNanos(RETRY_NS);
                }
                LockSupport.parkNanos(pauseNs);
            }
            open.forEach(PipelineClient::close);
        };
    }

    private static void rest(long ns, BooleanSupplier stopped) {
        long endNs = System.nanoTime() + ns;
        while (!stopped.getAsBoolean() && System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(RETRY_NS);
        }
    }
}
