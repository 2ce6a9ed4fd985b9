// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import java.util.List;
import java.util.stream.Stream;

/// Says which nodes should have finished their warm-up at each point of a plan (ADR 15).
///
/// The waits follow from the plan and are no steps of it, because 1.3.0 must be able to read the journal after a rollback.
public final class WarmNodes {
    private WarmNodes() {}

    /// {@return the nodes that get clients through the step with this index}
    public static List<Step.Member> before(Plan plan, int index) {
        return switch (plan.steps().get(index)) {
            case Step.AssignSlots _
                    when plan.kind() == Plan.Kind.CREATE_CLUSTER && isFirstOfItsType(plan, index) ->
                    founders(plan);
            case Step.MigrateSlots _ when addsNodes(plan) && isFirstOfItsType(plan, index) ->
                    joining(plan);
            case Step.Promote promote
                    when !promote.force()
                            && (plan.kind() == Plan.Kind.FAILOVER
                                    || plan.kind() == Plan.Kind.RESTART) ->
                    List.of(promote.replica());
            default -> List.of();
        };
    }

    /// {@return the nodes that must be warm before the step with this index counts as done}
    public static List<Step.Member> after(Plan plan, int index) {
        if (plan.steps().get(index) instanceof Step.RestartNode restart) {
            return List.of(restart.node());
        }
        // A new replica gets its data first, because its shard may need it.
        return addsNodes(plan) && index == plan.steps().size() - 1 ? joining(plan) : List.of();
    }

    private static boolean addsNodes(Plan plan) {
        return plan.kind() == Plan.Kind.ADD_NODE || plan.kind() == Plan.Kind.SCALE;
    }

    private static boolean isFirstOfItsType(Plan plan, int index) {
        Class<?> type = plan.steps().get(index).getClass();
        return plan.steps().subList(0, index).stream().noneMatch(type::isInstance);
    }

    private static List<Step.Member> founders(Plan plan) {
        return Stream.of(
                        plan.stepsOf(Step.AssignSlots.class).stream().map(Step.AssignSlots::node),
                        plan.stepsOf(Step.AttachReplica.class).stream()
                                .map(Step.AttachReplica::replica))
                .flatMap(members -> members)
                .toList();
    }

    private static List<Step.Member> joining(Plan plan) {
        return plan.stepsOf(Step.JoinNodes.class).stream()
                .flatMap(join -> join.nodes().stream())
                .toList();
    }
}
