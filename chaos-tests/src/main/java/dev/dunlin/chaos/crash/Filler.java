// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/// Keys of 100 bytes that never change, so that a snapshot takes a while.
final class Filler {
    private static final int BATCH = 1000;
    private static final int SAMPLES = 100;
    private static final Duration SNAPSHOT_MAX = Duration.ofMinutes(2);

    private Filler() {}

    static void write(PipelineClient client, int keys) throws IOException {
        for (int first = 0; first < keys; first += BATCH) {
            int end = Math.min(keys, first + BATCH);
            for (int key = first; key < end; key++) {
                client.send("SET", name(key), name(key).repeat(10));
            }
            for (int key = first; key < end; key++) {
                if (client.read() instanceof Reply.Failure(String text)) {
                    throw new HarnessException("cannot write the filler keys: " + text);
                }
            }
        }
    }

    /// Starts a save or a rewrite and waits for its end. One that is already in progress does not count, because it may lack keys.
    static void persist(NodeProbe probe, Setting.Background background) {
        if (!Cluster.await(SNAPSHOT_MAX, () -> probe.invoke(background.command()).isOk())
                || !Cluster.await(SNAPSHOT_MAX, () -> !background.isRunning(probe))) {
            throw new HarnessException(
                    background.command() + " does not complete; see the node's log");
        }
    }

    /// {@return the first wrong value among some random keys}
    static Optional<String> sample(PipelineClient client, int keys, SplittableRandom random)
            throws IOException {
        for (int sample = 0; keys > 0 && sample < SAMPLES; sample++) {
            String name = name(random.nextInt(keys));
            String value = client.ask("GET", name).asText();
            if (!value.equals(name.repeat(10))) {
                return Optional.of(name + " is " + value);
            }
        }
        return Optional.empty();
    }

    private static String name(int key) {
        return "f:%08d".formatted(key);
    }
}
