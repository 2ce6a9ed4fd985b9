// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import dev.dunlin.benchmarks.os.Pinning;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// A cluster with one shard: a primary with all slots, its replica, and a node without slots, because lossless mode needs three keepers.
///
/// The primary runs on the servers' core. The other two share the core of the load generator.
public final class Shard implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofMillis(100);

    private final List<ServerProcess> nodes = new ArrayList<>();

    private interface Condition {
        boolean holds() throws IOException;
    }

    /// Starts the nodes and waits until the replica is in sync. Close the shard even if this fails.
    public void form(ServerSpec spec, Pinning pinning, Map<String, String> directives)
            throws IOException, InterruptedException {
        List<String> busPorts = new ArrayList<>();
        for (Pinning each : List.of(pinning, Pinning.none(), Pinning.none())) {
            busPorts.add(Integer.toString(ServerProcess.freePort()));
            Map<String, String> all = new HashMap<>(directives);
            all.put("cluster-enabled", "yes");
            all.put("cluster-port", busPorts.getLast());
            all.put("repl-diskless-sync-delay", "0");
            nodes.add(ServerProcess.start(spec, each, all));
        }
        ControlClient primary = primary().control();
        ControlClient replica = nodes.get(1).control();
        primary.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        String port = Integer.toString(primary().port());
        for (ServerProcess node : nodes.subList(1, nodes.size())) {
            node.control().ask("CLUSTER", "MEET", "127.0.0.1", port, busPorts.getFirst());
        }
        String id = primary.ask("CLUSTER", "MYID");
        await("the replica follows", () -> replica.ask("CLUSTER", "REPLICATE", id).equals("OK"));
        await(
                "the shard serves",
                () ->
                        primary.ask("EXISTS", "key").equals("0")
                                && replica.info("replication", "master_link_status").equals("up")
                                && replica.info("persistence", "aof_rewrite_in_progress")
                                        .equals("0"));
    }

    /// Switches lossless mode on, and waits until the replica is in the in-sync set.
    public void makeLossless() throws IOException {
        ControlClient primary = primary().control();
        await(
                "the shard is lossless",
                () ->
                        primary.ask("CLUSTER", "DURABILITY", "LOSSLESS", "MIN-COPIES", "2")
                                        .equals("OK")
                                && primary.info("cluster", "durability_mode").equals("lossless")
                                && primary.info("cluster", "durability_state").equals("ok"));
    }

    /// {@return the node that gets the load}
    public ServerProcess primary() {
        return nodes.getFirst();
    }

    private void await(String what, Condition condition) throws IOException {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        String last = "";
        while (System.nanoTime() - deadline < 0) {
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (IOException notYet) {
                last = ": " + notYet.getMessage();
            }
            LockSupport.parkNanos(RETRY.toNanos());
        }
        throw new IOException(primary().name() + ": timed out waiting until " + what + last);
    }

    @Override
    public void close() throws IOException {
        for (ServerProcess node : nodes.reversed()) {
            node.close();
        }
    }
}
