// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.run.RunContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes and reads the keys of an untidy drill. Each is written once, so it is either there or lost.
///
/// Thread: the drill's.
record Batches(Cluster cluster) {
    private static final int KEYS = 20;
    private static final int BALLAST_WRITES = 300_000;
    private static final int PIPELINE = 1000;
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration LOOK = Duration.ofMillis(100);

    int slotOf(int shard) {
        return RunContext.slotOf(cluster.tag(shard));
    }

    /// Returns when the files of all nodes have the batch.
    void write(int batch) {
        for (int shard = 0; shard < cluster.settings().primaries(); shard++) {
            List<String> command = new ArrayList<>(List.of("MSET"));
            keys(shard, batch).forEach(key -> command.addAll(List.of(key, "value")));
            String replicas = Integer.toString(cluster.settings().replicas());
            try (NodeProbe probe = cluster.probe(cluster.shard(shard).getFirst(), LIMIT)) {
                require(
                        probe.node() + " does not take a batch",
                        () ->
                                probe
                                        .invokeAll(
                                                List.of(
                                                        command,
                                                        List.of("WAITAOF", "1", replicas, "0")))
                                        .stream()
                                        .allMatch(Outcome::isOk));
            }
        }
    }

    /// Makes the append-only files of a shard long.
    void lengthenLog(int shard) {
        List<List<String>> writes =
                Collections.nCopies(PIPELINE, List.of("INCR", cluster.tag(shard) + "ballast"));
        try (NodeProbe probe = cluster.probe(cluster.shard(shard).getFirst(), LIMIT)) {
            for (int sent = 0; sent < BALLAST_WRITES; sent += PIPELINE) {
                probe.invokeAll(writes);
            }
        }
    }

    /// {@return how many batches of a shard are whole, from the first on; empty while its slot is not served}
    OptionalInt served(int shard, List<ChaosNode> nodes) {
        for (ChaosNode node : nodes) {
            try (NodeProbe probe = cluster.probe(node)) {
                List<Optional<String>> counts =
                        IntStream.rangeClosed(1, UntidyPlan.BATCHES)
                                .mapToObj(batch ->
                                        probe.ask(
                                                Stream.concat(
                                                                Stream.of("EXISTS"),
                                                                keys(shard, batch).stream())
                                                        .toArray(String[]::new)))
                                .takeWhile(Optional::isPresent)
                                .toList();
                if (counts.size() == UntidyPlan.BATCHES
                        && probe.invoke("DEL", cluster.tag(shard) + "absent").isOk()) {
                    return OptionalInt.of(
                            (int)
                                    counts.stream()
                                            .takeWhile(Optional.of(Integer.toString(KEYS))::equals)
                                            .count());
                }
            }
        }
        return OptionalInt.empty();
    }

    private List<String> keys(int shard, int batch) {
        return IntStream.range(0, KEYS)
                .mapToObj(key -> cluster.tag(shard) + batch + ":" + key)
                .toList();
    }

    static void require(String problem, BooleanSupplier condition) {
        if (!Cluster.await(LIMIT, LOOK, condition)) {
            throw new HarnessException(problem);
        }
    }
}
