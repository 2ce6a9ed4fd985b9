// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.controlplane.v1.ChangeOptions;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.journal.BackoffLimits;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;

/// What all changes have in common: make the plan and, unless this is a dry run, start it.
final class ChangeCalls {
    private ChangeCalls() {}

    /// Makes the plan of one change.
    @FunctionalInterface
    interface Planning {
        Plan plan() throws Refused;
    }

    static ChangeResponse run(Changes changes, ChangeOptions options, Planning planning)
            throws Refused {
        if (!options.getExpectedFingerprint().isEmpty()) {
            changes.requireFingerprint(options.getExpectedFingerprint());
        }
        Plan plan = planning.plan();
        var response = ChangeResponse.newBuilder().setPlan(ProtoMapper.plan(plan));
        if (!options.getDryRun()) {
            var workflow =
                    changes.start(
                            plan,
                            order(
                                    options.getRequestId(),
                                    options.getReason(),
                                    options.getSlotsPerSecondMax(),
                                    options.getBackoff(),
                                    options.getNoWaitWarmUp()));
            response.setWorkflow(ProtoMapper.workflow(workflow.status()));
        }
        return response.build();
    }

    /// {@return the order of the current call}
    static Order order(
            String requestId,
            String reason,
            int slotsPerSecondMax,
            dev.dunlin.controlplane.v1.BackoffLimits given,
            boolean noWaitWarmUp)
            throws Refused {
        var limits =
                new BackoffLimits(
                        given.hasLatencyRiseMs()
                                ? given.getLatencyRiseMs()
                                : BackoffLimits.DEFAULT.latencyRiseMs(),
                        given.hasReplicaLagBytes()
                                ? given.getReplicaLagBytes()
                                : BackoffLimits.DEFAULT.replicaLagBytes());
        if (limits.latencyRiseMs() < 0 || limits.replicaLagBytes() < 0) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "a limit of latency or lag must be 0 (none) or more",
                    clusterctl("rebalance --help"));
        }
        return new Order(
                requestId,
                reason,
                AccessInterceptor.currentCall().who(),
                slotsPerSecondMax,
                limits,
                noWaitWarmUp);
    }
}
