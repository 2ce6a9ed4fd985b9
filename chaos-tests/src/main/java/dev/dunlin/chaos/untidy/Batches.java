// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.run.RunContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes and reads the keys of an untidy drill. Most are written once, so they are either there or lost. Each batch also
/// deletes the pending order of the batch before, adds its own, and overwrites one key with its number.
///
/// Thread: the drill's.
record Batches(Cluster cluster) {
    static final String VALUE = "value";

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
            keys(shard, batch).forEach(key -> command.addAll(List.of(key, VALUE)));
            command.addAll(
                    List.of(pending(shard, batch), VALUE, latest(shard), Integer.toString(batch)));
            List<String> deletion = List.of("DEL", pending(shard, batch - 1));
            String replicas = Integer.toString(cluster.settings().replicas());
            try (NodeProbe probe = cluster.probe(cluster.shard(shard).getFirst(), LIMIT)) {
                require(
                        probe.node() + " does not take a batch",
                        () ->
                                probe
                                        .invokeAll(
                                                List.of(
                                                        deletion,
                                                        command,
                                                        List.of("WAITAOF", "1", replicas, "0")))
                                        .stream()
                                        .allMatch(Outcome::isOk));
            }
        }
    }

    /// Deletes all keys, and writes a new one, as a client would that goes on.
    void flush(List<ChaosNode> nodes) {
        for (ChaosNode node : nodes) {
            // Only the primaries take these.
            try (NodeProbe probe = cluster.probe(node, LIMIT)) {
                probe.invokeAll(List.of(List.of("FLUSHALL"), List.of("SET", latest(0), "0")));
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

    /// {@return the keys of all shards} It waits until they are served.
    UntidyRules.Contents read(List<ChaosNode> nodes) {
        Map<String, String> values = new TreeMap<>();
        Set<String> deleted = new TreeSet<>();
        for (int shard = 0; shard < cluster.settings().primaries(); shard++) {
            List<String> names = new ArrayList<>(List.of(latest(shard)));
            for (int batch = 1; batch <= UntidyPlan.BATCHES; batch++) {
                names.addAll(keys(shard, batch));
                names.add(pending(shard, batch));
            }
            require(
                    "the cluster has stopped serving",
                    () -> nodes.stream().anyMatch(node -> read(node, names, values)));
            int applied = Integer.parseInt(values.getOrDefault(latest(shard), "0"));
            for (int batch = 1; batch < applied; batch++) {
                deleted.add(pending(shard, batch));
            }
        }
        return new UntidyRules.Contents(values, deleted);
    }

    private boolean read(ChaosNode node, List<String> names, Map<String, String> into) {
        try (NodeProbe probe = cluster.probe(node)) {
            String[] command =
                    Stream.concat(Stream.of("MGET"), names.stream()).toArray(String[]::new);
            if (!(probe.invoke(command) instanceof Outcome.Ok(Reply.Array(List<Reply> items)))) {
                return false;
            }
            for (int index = 0; index < names.size(); index++) {
                if (items.get(index) instanceof Reply.Bulk(String value)) {
                    into.put(names.get(index), value);
                }
            }
            return true;
        }
    }

    private String pending(int shard, int batch) {
        return cluster.tag(shard) + "pending:" + batch;
    }

    private String latest(int shard) {
        return cluster.tag(shard) + "latest";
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
