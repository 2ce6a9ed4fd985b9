// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.history.Recorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// A client of one slot that learns from redirections and failures where to send its *next* request. It never sends one twice.
/// In a cluster with one shard, it uses the primary port of a random node, unless it was redirected.
///
/// Thread: one owner.
public final class FollowingClient implements KeyClient {
    private final Cluster cluster;
    private final Recorder recorder;
    private final String group;
    private final Duration timeout;
    private ChaosNode node;
    private JudgedClient client;

    /// A client that begins at `first`, and binds to the address of `group`.
    public FollowingClient(
            Cluster cluster, Recorder recorder, ChaosNode first, String group, Duration timeout) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.group = group;
        this.timeout = timeout;
        node = first;
        client = connect();
    }

    private JudgedClient connect() {
        if (cluster.settings().isOneShard()) {
            List<ChaosNode> entries = cluster.nodes();
            Optional<PrimaryPortRoute> route =
                    PrimaryPortRoute.open(
                            cluster,
                            entries.get(ThreadLocalRandom.current().nextInt(entries.size())),
                            group,
                            timeout);
            if (route.isPresent()) {
                node = route.get().server();
                return new JudgedClient(cluster, recorder, route.get().socket(), node);
            }
        }
        return connectDirectly();
    }

    private JudgedClient connectDirectly() {
        return new JudgedClient(cluster, recorder, node, group, timeout);
    }

    @Override
    public Answer send(Request request) {
        Answer answer = client.send(request);
        if (!answer.refusal().isEmpty()) {
            Optional<ChaosNode> owner = redirection(answer.refusal());
            node = owner.orElseGet(this::next);
            client.close();
            client = owner.isPresent() ? connectDirectly() : connect();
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
