// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Forms a cluster of Dunlin, Redis or Valkey nodes with plain commands. The nodes listen on loopback, and are named by their ports.
///
/// @param timeoutMs the limit of each wait
public record Formation(Client client, long timeoutMs) {
    private static final int SLOTS = 16_384;
    private static final long MEET_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// How a fixture reaches its nodes.
    @FunctionalInterface
    public interface Client {
        /// {@return the reply; a status or a string has no type byte} An error is thrown, or begins with `-`.
        String ask(int port, String... words) throws IOException;
    }

    /// {@return the ranges that give each of so many primaries the same share of the slots}
    public static String[] evenRanges(int primaries) {
        return IntStream.range(0, primaries)
                .mapToObj(i ->
                        Math.ceilDiv(i * SLOTS, primaries)
                                + " "
                                + (Math.ceilDiv((i + 1) * SLOTS, primaries) - 1))
                .toArray(String[]::new);
    }

    /// Gives new nodes the epochs 1, 2, 3 and so on, and the first of them a range of slots each. Then they [#meet].
    ///
    /// @param ranges for each the first and the last slot, as in `0 8191`
    public void form(List<Integer> ports, String... ranges) {
        for (int i = 0; i < ports.size(); i++) {
            require(ports.get(i), "CLUSTER SET-CONFIG-EPOCH " + (i + 1));
            if (i < ranges.length) {
                require(ports.get(i), "CLUSTER ADDSLOTSRANGE " + ranges[i]);
            }
        }
        meet(ports);
    }

    /// Waits until these nodes know each other and no further node, and no handshake is open.
    ///
    /// It introduces each node to each other one, because gossip would take up to half a node timeout. It sends MEET again if one was
    /// lost on a busy machine.
    public void meet(List<Integer> ports) {
        long[] dueNanos = {System.nanoTime()};
        Await.until(
                "all nodes know each other",
                timeoutMs,
                () -> {
                    if (System.nanoTime() - dueNanos[0] >= 0) {
                        dueNanos[0] = System.nanoTime() + MEET_AGAIN_NANOS;
                        for (int i = 1; i < ports.size(); i++) {
                            for (int earlier : ports.subList(0, i)) {
                                introduce(ports.get(i), earlier);
                            }
                        }
                    }
                    return ports.stream()
                            .map(port -> ask(port, "CLUSTER NODES"))
                            .allMatch(nodes ->
                                    !nodes.contains("handshake")
                                            && nodes.lines().count() == ports.size());
                });
    }

    private void introduce(int one, int other) {
        if (!ask(one, "CLUSTER NODES").contains(":" + other + "@")) {
            ask(one, "CLUSTER MEET 127.0.0.1 " + other);
        } else if (!ask(other, "CLUSTER NODES").contains(":" + one + "@")) {
            ask(other, "CLUSTER MEET 127.0.0.1 " + one);
        }
    }

    /// Adds a new node to a cluster as a replica, and waits as [#awaitReplica] does.
    public void addReplica(int replica, int primary) {
        require(replica, "CLUSTER MEET 127.0.0.1 " + primary);
        beginToReplicate(replica, primary);
        awaitReplica(replica, primary);
    }

    /// Repeats CLUSTER REPLICATE until it is accepted, and does not wait for the sync.
    public void beginToReplicate(int replica, int primary) {
        String command = "CLUSTER REPLICATE " + ask(primary, "CLUSTER MYID");
        Await.until("the replica accepts", timeoutMs, () -> ask(replica, command).equals("OK"));
    }

    /// Waits until a replica's link is up, it sees the cluster as up, and its primary lists it.
    public void awaitReplica(int replica, int primary) {
        Await.until(
                "the replica is in sync",
                timeoutMs,
                () ->
                        ask(replica, "INFO replication").contains("master_link_status:up")
                                && ask(replica, "CLUSTER INFO").contains("cluster_state:ok")
                                && ask(primary, "CLUSTER REPLICAS " + ask(primary, "CLUSTER MYID"))
                                        .contains(ask(replica, "CLUSTER MYID")));
    }

    private void require(int port, String command) {
        String reply = ask(port, command);
        if (!reply.equals("OK")) {
            throw new AssertionError("port " + port + " answers " + command + " with " + reply);
        }
    }

    private String ask(int port, String command) {
        return Io.get(() -> client.ask(port, Words.of(command)));
    }
}
