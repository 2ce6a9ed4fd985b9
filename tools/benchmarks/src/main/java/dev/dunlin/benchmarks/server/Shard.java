// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import dev.dunlin.benchmarks.os.Pinning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A primary with all keys, and one or two more nodes. By default these are a replica and a node without slots, because lossless mode needs three keepers.
///
/// The primary runs on the servers' core. The others share the core of the load generator.
public final class Shard implements AutoCloseable {
    private final List<ServerProcess> nodes = new ArrayList<>();
    private final List<String> busPorts = new ArrayList<>();
    private final List<Integer> primaryPorts = new ArrayList<>();
    private final List<Integer> sentinelPorts = new ArrayList<>();

    /// Starts the nodes and waits until the replica is in sync. Close the shard even if this fails.
    public void form(ServerSpec spec, Pinning pinning, Map<String, String> directives)
            throws IOException, InterruptedException {
        start(spec, pinning, directives);
        start(spec, Pinning.none(), directives);
        // This node gets no load, so its warm-up would only delay that of the replica.
        start(spec.with("DUNLIN_WARM_UP_MS", "0"), Pinning.none(), directives);
        join(1);
        primary().measureWith(nodes.get(1));
    }

    /// Forms a shard of two nodes, whose replica is measured together with the primary.
    public void formWithReplica(ServerSpec spec, Pinning pinning, Map<String, String> directives)
            throws IOException, InterruptedException {
        start(spec, pinning, directives);
        start(spec, Pinning.none(), directives);
        join(1);
        primary().measureWith(nodes.getLast());
    }

    /// Forms a Dunlin shard that fails over by itself: two replicas, and on each node a primary port and a Sentinel port.
    public void formWithFailover(ServerSpec spec, Pinning pinning, int nodeTimeoutMs)
            throws IOException, InterruptedException {
        for (Pinning each : List.of(pinning, Pinning.none(), Pinning.none())) {
            primaryPorts.add(ServerProcess.freePort());
            sentinelPorts.add(ServerProcess.freePort());
            start(
                    spec,
                    each,
                    Map.of(
                            "cluster-voters",
                            "all",
                            "cluster-node-timeout",
                            Integer.toString(nodeTimeoutMs),
                            "primary-port",
                            primaryPorts.getLast().toString(),
                            "sentinel-port",
                            sentinelPorts.getLast().toString()));
        }
        join(2);
        awaitSentinels();
    }

    /// Forms the same from Redis or Valkey: a primary, two replicas and three Sentinels, with a quorum of two.
    ///
    /// @param files a directory for the configuration files of the Sentinels
    public void formWithSentinels(ServerSpec spec, int downAfterMs, Path files)
            throws IOException, InterruptedException {
        nodes.add(
                ServerProcess.start(spec, Pinning.none(), Map.of("repl-diskless-sync-delay", "0")));
        String port = Integer.toString(primary().port());
        for (int i = 0; i < 2; i++) {
            nodes.add(ServerProcess.start(spec, Pinning.none()));
            nodes.getLast().follow(primary());
        }
        for (int i = 0; i < 3; i++) {
            Path file = files.resolve("sentinel-" + i + ".conf");
            Files.writeString(
                    file,
                    "sentinel monitor mymaster 127.0.0.1 %s 2%nsentinel down-after-milliseconds mymaster %d%n"
                            .formatted(port, downAfterMs));
            List<String> command = new ArrayList<>(spec.command());
            command.addAll(List.of(file.toString(), "--sentinel"));
            nodes.add(ServerProcess.start(new ServerSpec(spec.name(), command), Pinning.none()));
            sentinelPorts.add(nodes.getLast().port());
        }
        awaitSentinels();
    }

    private void start(ServerSpec spec, Pinning pinning, Map<String, String> directives)
            throws IOException, InterruptedException {
        busPorts.add(Integer.toString(ServerProcess.freePort()));
        Map<String, String> all = new HashMap<>(directives);
        all.put("cluster-enabled", "yes");
        all.put("cluster-port", busPorts.getLast());
        all.put("repl-diskless-sync-delay", "0");
        nodes.add(ServerProcess.start(spec, pinning, all));
    }

    private void join(int replicas) throws IOException {
        ControlClient primary = primary().control();
        primary.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        String port = Integer.toString(primary().port());
        for (ServerProcess node : nodes.subList(1, nodes.size())) {
            node.control().ask("CLUSTER", "MEET", "127.0.0.1", port, busPorts.getFirst());
        }
        String id = primary.ask("CLUSTER", "MYID");
        for (ServerProcess replica : nodes.subList(1, 1 + replicas)) {
            NodeWaits.await(
                    primary(),
                    "the replica follows",
                    () -> replica.control().ask("CLUSTER", "REPLICATE", id).equals("OK"));
            NodeWaits.awaitInSync(replica);
        }
        NodeWaits.await(
                primary(), "the shard serves", () -> primary.ask("EXISTS", "key").equals("0"));
    }

    private void awaitSentinels() throws IOException {
        for (int port : sentinelPorts) {
            try (var sentinel = new ControlClient(port)) {
                NodeWaits.await(
                        primary(),
                        "the Sentinels know all nodes",
                        () ->
                                sentinel.info("sentinel", "master0")
                                        .endsWith("slaves=2,sentinels=3"));
            }
        }
    }

    /// {@return the ports at which clients can ask for the primary}
    public List<Integer> sentinelPorts() {
        return List.copyOf(sentinelPorts);
    }

    /// Sends the load to the primary port of the primary, or to that of a replica, which relays it.
    public void loadPrimaryPort(boolean relayed) {
        primary().loadThrough(primaryPorts.get(relayed ? 1 : 0));
    }

    /// Switches lossless mode on, and waits until the replica is in the in-sync set.
    public void makeLossless() throws IOException {
        NodeWaits.makeLossless(primary());
    }

    /// Waits until no node warms up.
    public void awaitWarm() throws IOException {
        for (ServerProcess node : nodes) {
            NodeWaits.awaitWarm(node);
        }
    }

    /// Changes a directive on every node.
    public void configure(String directive, String value) throws IOException {
        for (ServerProcess node : nodes) {
            node.control().ask("CONFIG", "SET", directive, value);
        }
    }

    /// {@return the node that gets the load}
    public ServerProcess primary() {
        return nodes.getFirst();
    }

    @Override
    public void close() throws IOException {
        for (ServerProcess node : nodes.reversed()) {
            node.close();
        }
    }
}
