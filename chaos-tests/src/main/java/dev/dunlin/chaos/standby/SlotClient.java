// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A client of one slot. It learns from failures where to send its next request, and never sends one twice.
///
/// Thread: one owner.
final class SlotClient implements AutoCloseable {
    private static final long TIMEOUT_MS_MIN = 2000;
    private static final long TIMEOUT_MS_MAX = 5000;

    private final Cluster cluster;
    private ChaosNode node;
    private RawRespClient client;

    SlotClient(Cluster cluster) {
        this.cluster = cluster;
        node = cluster.nodes().getFirst();
        client = connect();
    }

    private RawRespClient connect() {
        long timeoutMs =
                Math.clamp(cluster.settings().nodeTimeoutMs() / 2, TIMEOUT_MS_MIN, TIMEOUT_MS_MAX);
        return cluster.client(node.address(), "client", Duration.ofMillis(timeoutMs));
    }

    /// {@return the node that gets the next request}
    ChaosNode node() {
        return node;
    }

    Outcome invoke(List<String> command) {
        Outcome outcome = client.invoke(command.toArray(String[]::new));
        String problem =
                switch (outcome) {
                    case Outcome.Ok _ -> "";
                    case Outcome.Fail(String reason) -> reason;
                    case Outcome.Info(String reason) -> reason;
                };
        // A demotion closes the connection. The same node then says where writes belong.
        boolean closed = problem.matches("(send|receive): .*") && !problem.contains("Timeout");
        if (!problem.isEmpty() && !closed && !problem.contains("standby cluster")) {
            List<ChaosNode> nodes = cluster.nodes();
            node =
                    nodes.stream()
                            .filter(each ->
                                    problem.startsWith("MOVED")
                                            && problem.endsWith(":" + each.address().getPort()))
                            .findAny()
                            .orElse(nodes.get((nodes.indexOf(node) + 1) % nodes.size()));
            client.close();
            client = connect();
        }
        return outcome;
    }

    /// {@return the reply to a command that may be repeated, once one has come}
    Reply require(List<String> command) {
        List<Outcome> outcomes = new ArrayList<>();
        if (Cluster.await(
                        Duration.ofMinutes(1),
                        Duration.ofMillis(1),
                        () -> outcomes.add(invoke(command)) && outcomes.getLast().isOk())
                && outcomes.getLast() instanceof Outcome.Ok(Reply reply)) {
            return reply;
        }
        throw new HarnessException(command.getFirst() + " keeps failing: " + outcomes.getLast());
    }

    @Override
    public void close() {
        client.close();
    }
}
