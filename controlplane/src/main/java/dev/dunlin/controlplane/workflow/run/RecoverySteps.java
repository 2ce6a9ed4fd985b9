// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the steps that only a recovery has.
final class RecoverySteps {
    private static final Logger LOG = LoggerFactory.getLogger(RecoverySteps.class);

    private RecoverySteps() {}

    static void declareLost(StepContext context, Step.DeclareLost step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        LOG.warn("{}", step.text());
        Set<NodeId> ids = step.nodes().stream().map(Step.Member::id).collect(Collectors.toSet());
        context.await(
                step.text(),
                () -> {
                    // The preconditions have just asked these nodes.
                    ClusterSnapshot snapshot = context.known().snapshotWithout(ids);
                    for (ClusterNode node : snapshot.topology().nodes()) {
                        HostPort address = node.address();
                        if (ids.contains(node.id())) {
                            continue;
                        }
                        if (address == null || snapshot.answerOf(node).isEmpty()) {
                            return node.name() + " does not answer, and must be told too";
                        }
                        for (Step.Member lost :
                                snapshot.infoOf(node).containsKey("data_epoch")
                                        ? step.nodes()
                                        : List.<Step.Member>of()) {
                            List<String> command =
                                    List.of(
                                            "CLUSTER",
                                            "DURABILITY",
                                            "DECLARE-LOST",
                                            lost.id().value());
                            // A node refuses until it has noticed the failure itself.
                            if (context.client().pipeline(address, 0, List.of(command)).getFirst()
                                    instanceof Reply.Failed(String text)) {
                                return address + ": " + text;
                            }
                        }
                    }
                    return null;
                });
    }

    static void holdSlots(StepContext context, Step.HoldSlots step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        String serial = Long.toString(step.serial());
        for (Step.Member node : step.nodes()) {
            context.await(
                    step.text(),
                    () -> {
                        StepRunner.self(context, node);
                        context.client()
                                .ask(
                                        node.address(),
                                        "CLUSTER",
                                        "DURABILITY",
                                        "HOLD-SLOTS",
                                        serial,
                                        step.slots().toString());
                        return null;
                    });
        }
    }

    static void takeOver(StepContext context, Step.TakeOver step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var durability = new DurabilitySteps(context);
        context.await(
                step.text(),
                () -> {
                    if (StepRunner.self(context, step.replica()).isPrimary()) {
                        return null;
                    }
                    HostPort address = step.replica().address();
                    // During a switch of the durability, the shard has a record, and refuses a
                    // takeover.
                    if (!DurabilityStatus.of(context.client().info(address)).hasRecord()) {
                        LastResortFailover.send(
                                context.client(), address, NodeClient.FailoverMode.TAKEOVER);
                    } else if (durability.isDue()) {
                        context.client().acceptLoss(address);
                    }
                    return "the replica has not taken over yet";
                });
    }

    /// The node takes the newest epoch, and then the slots in its own table. The other nodes follow because of that epoch.
    static void takeLostSlots(StepContext context, Step.TakeLostSlots step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        HostPort address = step.node().address();
        context.await(
                step.text(),
                () -> {
                    SlotSet missing =
                            step.slots().minus(StepRunner.self(context, step.node()).slots());
                    List<String> delete = new ArrayList<>(List.of("CLUSTER", "DELSLOTSRANGE"));
                    for (SlotRange range :
                            new Topology(context.client().clusterNodes(address))
                                    .assigned()
                                    .intersect(missing)
                                    .ranges()) {
                        delete.addAll(
                                List.of(
                                        Integer.toString(range.first()),
                                        Integer.toString(range.last())));
                    }
                    context.client().ask(address, "CLUSTER", "BUMPEPOCH");
                    if (delete.size() > 2) {
                        context.client().ask(address, delete.toArray(String[]::new));
                    }
                    if (!missing.isEmpty()) {
                        context.client().addSlots(address, missing);
                    }
                    return null;
                });
    }
}
