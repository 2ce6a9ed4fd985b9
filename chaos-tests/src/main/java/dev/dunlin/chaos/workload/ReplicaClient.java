// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.JudgedClient;
import dev.dunlin.chaos.traffic.Request;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Reads from a replica of a primary, on one connection for as long as that works.
///
/// Thread: one owner.
final class ReplicaClient implements AutoCloseable {
    private final RunContext run;
    private final String group;
    private final Duration timeout;
    private @Nullable JudgedClient client;

    ReplicaClient(RunContext run, String group, Duration timeout) {
        this.run = run;
        this.group = group;
        this.timeout = timeout;
    }

    void send(Request request, ChaosNode primary) {
        if (client == null || client.node().equals(primary.name())) {
            close();
            client =
                    run.cluster().members(run.cluster().shardOf(primary)).stream()
                            .filter(node -> !node.equals(primary))
                            .findAny()
                            .map(node ->
                                    new JudgedClient(
                                            run.cluster(), run.recorder(), node, group, timeout))
                            .orElse(null);
        }
        if (client != null && !client.send(request).isOk()) {
            close();
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
