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
import java.util.stream.IntStream;

/// A client of one slot. It learns from failures where to send its next request, and never sends one twice.
///
/// Thread: one owner.
final class SlotClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Cluster cluster;
    private int node;
    private RawRespClient client;

    SlotClient(Cluster cluster) {
        this.cluster = cluster;
        client = connect();
    }

    private RawRespClient connect() {
        return cluster.client(cluster.nodes().get(node).address(), "client", TIMEOUT);
    }

    Outcome invoke(List<String> command) {
        Outcome outcome = client.invoke(command.toArray(String[]::new));
        String problem =
                switch (outcome) {
                    case Outcome.Ok _ -> "";
                    case Outcome.Fail(String reason) -> reason;
                    case Outcome.Info(String reason) -> reason;
                };
        if (!problem.isEmpty() && !problem.contains("standby cluster")) {
            List<ChaosNode> nodes = cluster.nodes();
            node =
                    IntStream.range(0, nodes.size())
                            .filter(i ->
                                    problem.startsWith("MOVED")
                                            && problem.endsWith(
                                                    ":" + nodes.get(i).address().getPort()))
                            .findAny()
                            .orElse((node + 1) % nodes.size());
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
