// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Waits for the states that nodes reach while a cluster forms or changes.
final class NodeWaits {
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofMillis(100);

    interface Condition {
        boolean holds() throws IOException;
    }

    private NodeWaits() {}

    static void awaitInSync(ServerProcess replica) throws IOException {
        ControlClient control = replica.control();
        await(
                replica,
                "the replica is in sync",
                () ->
                        control.info("replication", "master_link_status").equals("up")
                                && control.info("persistence", "aof_rewrite_in_progress")
                                        .equals("0"));
    }

    /// Waits as `clusterctl` does. Other servers have no warm-up.
    static void awaitWarm(ServerProcess node) throws IOException {
        await(
                node,
                "the node has warmed up",
                () -> !node.control().ask("INFO").contains("warming_up:1"));
    }

    /// Switches lossless mode on, and waits until the replica is in the in-sync set.
    static void makeLossless(ServerProcess primary) throws IOException {
        ControlClient control = primary.control();
        await(
                primary,
                "the shard is lossless",
                () ->
                        control.ask("CLUSTER", "DURABILITY", "LOSSLESS", "MIN-COPIES", "2")
                                        .equals("OK")
                                && control.info("cluster", "durability_mode").equals("lossless")
                                && control.info("cluster", "durability_state").equals("ok"));
    }

    /// Waits for a condition. An exception counts as "not yet".
    static void await(ServerProcess node, String what, Condition condition) throws IOException {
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
        throw new IOException(node.name() + ": timed out waiting until " + what + last);
    }
}
