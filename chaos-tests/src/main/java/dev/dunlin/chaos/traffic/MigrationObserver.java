// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Recorder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Notes in the history when an atomic migration from a node has failed, also one that the suite has not started.
public final class MigrationObserver implements Workers.Body {
    private static final double PER_SECOND = 2;

    private final Cluster cluster;
    private final ChaosNode node;
    private final Recorder recorder;

    /// By name, a time before the migration began.
    private final Map<String, Long> sinceNs = new HashMap<>();

    /// The failures that are in the history, or belong to an earlier run.
    private final Set<String> noted = new HashSet<>();

    /// When the last poll with an answer began; -1 before the first.
    private long polledNs = -1;

    public MigrationObserver(Cluster cluster, ChaosNode node, Recorder recorder) {
        this.cluster = cluster;
        this.node = node;
        this.recorder = recorder;
    }

    @Override
    public void run(BooleanSupplier stopped) {
        var pace = new Pace(PER_SECOND);
        try (NodeProbe probe = cluster.probe(node)) {
            for (boolean more = true; more; pace.await()) {
                // The last poll begins after the stop.
                more = !stopped.getAsBoolean() && cluster.nodes().contains(node);
                long askedNs = recorder.nowNs();
                if (probe.invoke("CLUSTER", "GETSLOTMIGRATIONS")
                        instanceof Outcome.Ok(Reply.Array(List<Reply> migrations))) {
                    migrations.forEach(migration -> note(fields(migration)));
                    polledNs = askedNs;
                }
            }
        }
    }

    private void note(Map<String, String> migration) {
        if (!"EXPORT".equals(migration.get("operation"))) {
            return;
        }
        String name = migration.getOrDefault("name", "");
        long since = sinceNs.computeIfAbsent(name, _ -> Math.max(0, polledNs));
        if ("failed".equals(migration.get("state")) && noted.add(name) && polledNs >= 0) {
            recorder.observe(
                    Event.MIGRATION_FAILED,
                    node.name(),
                    Long.toString(since),
                    "slots " + migration.get("slot_ranges") + ": " + migration.get("message"));
        }
    }

    private static Map<String, String> fields(Reply migration) {
        Map<String, String> fields = new HashMap<>();
        if (migration instanceof Reply.Array(List<Reply> words)) {
            for (int i = 0; i + 1 < words.size(); i += 2) {
                fields.put(words.get(i).asText(), words.get(i + 1).asText());
            }
        }
        return fields;
    }
}
