// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// Changes the name of the cluster. That is one command, so it needs no workflow, and can run beside one (ADR 70).
///
/// Thread: the caller's; it asks the nodes and blocks.
public final class ClusterNames {
    /// How long a cluster that has just come up may take to draw its id.
    private static final Duration ID_WAIT = Duration.ofSeconds(10);

    private static final Duration ID_POLL = Duration.ofMillis(100);

    private final Changes changes;

    public ClusterNames(Changes changes) {
        this.changes = changes;
    }

    /// {@return the identity with this name; an empty one removes the name}
    ///
    /// One node would pass the name on. All get it, so that the next command shows it.
    public ClusterIdentity rename(String name) throws Refused, InterruptedException {
        if (!ClusterIdentity.validName(name)) {
            throw new Refused(
                    Refused.Code.INVALID, ClusterIdentity.NAME_RULE, clusterctl("name shop-eu"));
        }
        ClusterSnapshot snapshot = snapshotWithId();
        ClusterIdentity cluster = snapshot.identity().orElseThrow();
        List<HostPort> nodes =
                snapshot.answering(node ->
                        snapshot.identityOf(node).filter(cluster::isSameCluster).isPresent());
        var failures =
                changes.known().round().ask(nodes, node -> send(node, name)).values().stream()
                        .flatMap(List::stream)
                        .toList();
        if (failures.size() == nodes.size()) {
            NodeException failure = failures.getFirst();
            throw failure.reason() == NodeException.Reason.DENIED
                    ? Refused.denied(failure)
                    : new Refused(
                            Refused.Code.UNREACHABLE,
                            "no node has confirmed the name: " + failure.text(),
                            clusterctl("check"));
        }
        return new ClusterIdentity(cluster.id(), name);
    }

    private List<NodeException> send(HostPort node, String name) {
        try {
            var _ = changes.client().ask(node, "CLUSTER", "SETNAME", name);
            return List.of();
        } catch (NodeException e) {
            return List.of(e);
        }
    }

    private ClusterSnapshot snapshotWithId() throws Refused, InterruptedException {
        Pacer pacer = changes.runner().pacer();
        long deadlineNs = pacer.nowNs() + ID_WAIT.toNanos();
        while (true) {
            ClusterSnapshot snapshot = changes.changeable();
            if (snapshot.identity().isPresent()) {
                return snapshot;
            }
            if (pacer.nowNs() - deadlineNs >= 0) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        "the cluster has no id, so it cannot have a name. It gets one when it is up, unless all nodes run Redis or Valkey",
                        clusterctl("check"));
            }
            pacer.pause(ID_POLL, new CountDownLatch(1));
        }
    }
}
