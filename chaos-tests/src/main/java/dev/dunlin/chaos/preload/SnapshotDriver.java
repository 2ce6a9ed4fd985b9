// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.Pace;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// Lets the nodes rewrite their append-only files in turn, and notes when a node writes a snapshot or receives a full sync.
///
/// Thread: one for each node; the summary is made after they have ended.
final class SnapshotDriver {
    private static final double POLLS_PER_SECOND = 5;

    /// One node of the cluster begins a rewrite in each turn.
    private static final long TURN_NS = 5_000_000_000L;

    private static final Pattern IN_PROGRESS =
            Pattern.compile("(aof_rewrite|rdb_bgsave|master_sync)_in_progress:1");

    private final Queue<Span> spans = new ConcurrentLinkedQueue<>();

    /// From the first to the last poll that saw a snapshot.
    private record Span(long fromNs, long toNs) {}

    void drive(RunContext run, ChaosNode node, BooleanSupplier stopped) {
        Cluster cluster = run.cluster();
        long rewrittenTurn = -1;
        Span open = null;
        try (NodeProbe probe = cluster.probe(node)) {
            for (var pace = new Pace(POLLS_PER_SECOND);
                    !stopped.getAsBoolean() && cluster.nodes().contains(node);
                    pace.await()) {
                long turn = run.recorder().nowNs() / TURN_NS;
                List<ChaosNode> nodes = cluster.nodes();
                if (turn > rewrittenTurn && turn % nodes.size() == nodes.indexOf(node)) {
                    rewrittenTurn = turn;
                    // A node that is down or busy misses its turn.
                    probe.invoke("BGREWRITEAOF");
                }
                if (probe.ask("INFO", "persistence", "replication")
                        .filter(IN_PROGRESS.asPredicate())
                        .isPresent()) {
                    long nowNs = run.recorder().nowNs();
                    open = new Span(open == null ? nowNs : open.fromNs, nowNs);
                } else if (open != null) {
                    spans.add(open);
                    open = null;
                }
            }
        }
        if (open != null) {
            spans.add(open);
        }
    }

    /// {@return how many of these writes and faults began during a snapshot or sync of any node, in words}
    String summary(List<Operation> writes, List<FaultSpan> faults) {
        return String.format(
                Locale.ROOT,
                "%d of %d writes and %d of %d faults began during %d snapshots and syncs of up to %.1f s",
                writes.stream().filter(write -> isInside(write.invokeNs())).count(),
                writes.size(),
                faults.stream().filter(fault -> isInside(fault.startNs())).count(),
                faults.size(),
                spans.size(),
                spans.stream().mapToLong(span -> span.toNs - span.fromNs).max().orElse(0) / 1e9);
    }

    private boolean isInside(long timeNs) {
        return spans.stream().anyMatch(span -> span.fromNs <= timeNs && timeNs <= span.toNs);
    }
}
