// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.checker.Expectations;
import dev.dunlin.chaos.checker.NodeContent;
import dev.dunlin.chaos.checker.RestartRules;
import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Ends a run: reads every node, restarts all nodes at once, and reads them again. Thread: the runner's.
public final class FinalRestart {
    private static final String ID = "restart";
    private static final Duration STOPPING = Duration.ofSeconds(60);

    /// A replica may be a moment behind, and may redirect reads for a moment after a failover.
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    private static final Duration BETWEEN_READS = Duration.ofMillis(500);
    private static final String DAY_MS = "86400000";

    private final RunContext run;
    private final Cluster cluster;
    private final Expectations expected;
    private Map<String, NodeContent> latest = Map.of();
    private String problem = "";

    public FinalRestart(RunContext run, Expectations expected) {
        this.run = run;
        this.cluster = run.cluster();
        this.expected = expected;
    }

    /// Gives each shard keys with a TTL and a function library before the faults begin, because not every workload has these.
    public static void addSamples(RunContext run, List<String> tags) {
        for (String tag : tags) {
            try (NodeProbe probe = run.cluster().probe(run.ownerOf(tag))) {
                // The two reads compare whatever these commands leave, so a refusal does no harm.
                probe.invoke("SET", tag + "sample", run.recorder().id(), "PX", DAY_MS);
                probe.invoke(
                        "FUNCTION",
                        "LOAD",
                        "#!lua name=sample\nredis.register_function('sample', function() return 1 end)");
            }
        }
    }

    /// {@return why nodes with these settings cannot keep their data through a restart on this target; empty if they can}
    public static Optional<String> obstacle(ClusterSettings settings, Set<Capability> target) {
        if (!settings.hasAppendOnlyFile()) {
            return Optional.of("it needs appendonly yes");
        }
        return settings.syncsAlways() || canSignal(target)
                ? Optional.empty()
                : Optional.of("this target can only kill nodes, so it needs appendfsync always");
    }

    private static boolean canSignal(Set<Capability> target) {
        return target.contains(Capability.PAUSE);
    }

    /// {@return the claims about both reads}
    public List<Claim> judge() {
        List<Claim> claims = new ArrayList<>();
        if (!read(this::unexpected)) {
            return List.of(Claim.liveness(ID, "every node can be read at the end", false, problem));
        }
        Map<String, NodeContent> before = latest;
        claims.add(claim("in the end every node has what the operations left", unexpected()));
        if (obstacle(cluster.settings(), cluster.target().capabilities()).isPresent()) {
            return claims;
        }
        Supplier<List<String>> changed = () -> RestartRules.changed(before, latest, expected);
        var random = new SplittableRandom(run.plan().seed());
        boolean rewrites = random.nextInt(3) == 0;
        boolean kills =
                cluster.settings().syncsAlways()
                        && (random.nextBoolean() || !canSignal(cluster.target().capabilities()));
        boolean back = restart(rewrites, kills) && read(changed);
        String how = (rewrites ? "after a rewrite, " : "") + (kills ? "SIGKILL" : "SIGTERM");
        claims.add(
                Claim.liveness(
                        ID,
                        "the cluster returns after a restart of all nodes",
                        back,
                        back ? how : how + ": " + problem));
        if (back) {
            claims.add(
                    claim(
                            "a restart of all nodes changes no key, TTL, function, user or setting",
                            changed.get()));
            claims.add(
                    claim(
                            "after the restart every node has what the operations left",
                            unexpected()));
            claims.addAll(run.inspect("after the restart"));
        }
        return claims;
    }

    private List<String> unexpected() {
        return RestartRules.unexpected(latest, expected);
    }

    private Claim claim(String promise, List<String> differences) {
        int items = latest.values().stream().mapToInt(content -> content.values().size()).sum();
        return Claim.safety(
                run.plan().server().kind(),
                ID,
                promise,
                differences.isEmpty(),
                "%d differences in %d items on %d nodes"
                        .formatted(differences.size(), items, latest.size()),
                differences);
    }

    /// Reads all nodes into [#latest], again and again while there are `differences`. {@return whether any read succeeded}
    private boolean read(Supplier<List<String>> differences) {
        latest = Map.of();
        Cluster.await(CATCH_UP, BETWEEN_READS, () -> readOnce() && differences.get().isEmpty());
        return !latest.isEmpty();
    }

    private boolean readOnce() {
        Map<String, NodeContent> contents = new TreeMap<>();
        try {
            // A node that has ended by itself is reported by another claim.
            for (ChaosNode node : cluster.nodes().stream().filter(ChaosNode::isRunning).toList()) {
                contents.put(node.name(), ContentReader.read(cluster, node, expected.items()));
            }
        } catch (ContentReader.UnreadableException e) {
            problem = String.valueOf(e.getMessage());
            return false;
        }
        latest = contents;
        return true;
    }

    /// {@return whether the cluster has settled again}
    private boolean restart(boolean rewrites, boolean kills) {
        if (rewrites) {
            cluster.onEachNode(this::rewrite);
        }
        if (kills) {
            cluster.close();
        } else if (cluster.onEachNode(node -> node.stop(STOPPING)).containsValue(false)) {
            problem = "a node did not end within " + STOPPING.toSeconds() + " s";
            return false;
        }
        cluster.onEachNode(node -> {
            node.start();
            return node;
        });
        try {
            cluster.nodes().forEach(cluster::awaitServing);
        } catch (HarnessException e) {
            problem = String.valueOf(e.getMessage());
            return false;
        }
        problem = cluster.awaitConverged(run.settleLimit()).orElse("");
        cluster.nodes().stream()
                .filter(node -> !node.isRunning())
                .forEach(node -> problem = node.name() + " has ended");
        return problem.isEmpty();
    }

    /// The restart then loads a base with no write after it. A rewrite that does not end in time is interrupted, which must be safe too.
    private boolean rewrite(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.invoke("BGREWRITEAOF").isOk()
                    && Cluster.await(
                            CATCH_UP,
                            Duration.ofMillis(100),
                            () ->
                                    probe.ask("INFO", "persistence")
                                            .filter(info ->
                                                    info.contains("aof_rewrite_in_progress:0")
                                                            && info.contains(
                                                                    "aof_rewrite_scheduled:0"))
                                            .isPresent());
        }
    }
}
