// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.history.Recorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/// A client of one slot that learns from redirections and failures where to send its *next* request. It never sends one twice.
///
/// Thread: one owner.
public final class FollowingClient implements KeyClient {
    private final Cluster cluster;
    private final Function<ChaosNode, JudgedClient> connect;
    private ChaosNode node;
    private JudgedClient client;

    /// A client that begins at `first`, and binds to the address of `group`.
    public FollowingClient(
            Cluster cluster, Recorder recorder, ChaosNode first, String group, Duration timeout) {
        this.cluster = cluster;
        connect = target -> new JudgedClient(cluster, recorder, target, group, timeout);
        node = first;
        client = connect.apply(first);
    }

    @Override
    public Answer send(Request request) {
        Answer answer = client.send(request);
        if (!answer.refusal().isEmpty()) {
            node = redirection(answer.refusal()).orElseGet(this::next);
            client.close();
            client = connect.apply(node);
        }
        return answer;
    }

    /// {@return the node that gets the next request}
    public ChaosNode node() {
        return node;
    }

    @Override
    public void close() {
        client.close();
    }

    private Optional<ChaosNode> redirection(String refusal) {
        return cluster.nodes().stream()
                .filter(each ->
                        refusal.startsWith("MOVED ")
                                && refusal.endsWith(
                                        " "
                                                + each.address().getHostString()
                                                + ":"
                                                + each.address().getPort()))
                .findFirst();
    }

    /// {@return any other node; it knows the slot's primary, or is that primary}
    private ChaosNode next() {
        List<ChaosNode> others =
                cluster.nodes().stream().filter(each -> !each.equals(node)).toList();
        return others.get(ThreadLocalRandom.current().nextInt(others.size()));
    }
}
