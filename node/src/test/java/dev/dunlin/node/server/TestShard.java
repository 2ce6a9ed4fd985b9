// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static dev.dunlin.node.server.TestNodes.ask;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// Three nodes of one shard with all further ports, inside the test's process. The first begins as the primary.
public final class TestShard {
    public final Opened<Node> nodes = new Opened<>();
    public final List<FaultyDisk> disks =
            List.of(new FaultyDisk(), new FaultyDisk(), new FaultyDisk());
    public final List<Integer> primaryPorts = new ArrayList<>();
    public final List<Integer> replicaPorts = new ArrayList<>();
    public final List<Integer> sentinelPorts = new ArrayList<>();

    /// @param directives further ones for the node with this index
    public void form(Path dir, long nodeTimeoutMs, IntFunction<List<String>> directives)
            throws Exception {
        for (int i = 0; i < 3; i++) {
            primaryPorts.add(Ports.free());
            replicaPorts.add(Ports.free());
            sentinelPorts.add(Ports.free());
            var settings =
                    TestNodes.settings(
                            dir.resolve("node" + i),
                            "cluster-enabled yes",
                            "cluster-voters all",
                            "cluster-node-timeout " + nodeTimeoutMs,
                            "repl-diskless-sync-delay 0",
                            "save",
                            "",
                            "primary-port " + primaryPorts.get(i),
                            "replica-port " + replicaPorts.get(i),
                            "sentinel-port " + sentinelPorts.get(i),
                            directives.apply(i));
            nodes.add(
                    TestNodes.ready(
                            Node.start(settings, () -> {}, disks.get(i), InstantSource.system())));
        }
        ask(nodes.getFirst(), "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        TestNodes.meet(nodes);
        for (Node replica : nodes.subList(1, 3)) {
            TestNodes.beginToReplicate(replica, nodes.getFirst());
        }
        TestNodes.awaitUp(nodes, 1);
        for (int port : sentinelPorts) {
            Await.until(
                    "it knows the others",
                    () ->
                            RawConnection.once(port, "INFO").contains("status=ok")
                                    && RawConnection.once(port, "INFO")
                                            .contains("slaves=2,sentinels=3"));
        }
    }

    /// {@return the reply of a node's Sentinel port to a subcommand about the shard}
    public String sentinel(int node, String subcommand) {
        return RawConnection.once(sentinelPorts.get(node), "SENTINEL", subcommand, "mymaster");
    }

    public boolean isPrimary(int node) {
        return ask(nodes.get(node), "ROLE").startsWith("[$master");
    }

    /// For `@AutoClose`.
    public void close() throws Exception {
        nodes.close();
    }
}
