// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.cluster.Capability.LOCAL_TOOLS;
import static dev.dunlin.chaos.cluster.Capability.MEMBERSHIP;
import static dev.dunlin.chaos.cluster.Capability.PAUSE;
import static dev.dunlin.chaos.cluster.Capability.RESTART;

import dev.dunlin.chaos.cluster.Capability;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The catalogue of the faults that run clusterctl, and their place in a schedule.
public final class ClusterctlFaults {
    private static final String PREFIX = "clusterctl-";

    /// A procedure takes several commands, and only one runs at a time. So procedures begin this much less often than other faults.
    private static final int GAP_FACTOR = 4;

    private static final long GAP_MAX_MS = 12_000;

    // spotless:off
    static final List<FaultType> ALL = List.of(
        type("config",       "set a setting, then unset, sync or roll back",       StoredItemFaults::config),
        type("user",         "set a user, then change, delete or roll back",       StoredItemFaults::user),
        type("function",     "set a library, then change, delete or roll back",    StoredItemFaults::function),
        type("call",         "rewrite the append-only files of all nodes",         DataFaults::rewrite),
        type("backup",       "back up the cluster",                                DataFaults::backup),
        type("import",       "import a file with a key and a library",             DataFaults::importFile),
        type("failover",     "promote a replica",                                  MaintenanceFaults::failover),
        type("drain",        "drain a node, and uncordon it later",                MaintenanceFaults::drain),
        type("restart",      "restart a node without downtime",                    MaintenanceFaults::restart, PAUSE, RESTART),
        type("durability",   "change min-copies or the mode, and change it back",  MaintenanceFaults::durability),
        type("reshard",      "migrate busy slots with a pause, and undo that",     SlotFaults::reshard),
        type("rebalance",    "rebalance the slots with uneven weights",            SlotFaults::rebalance),
        type("replace-node", "replace a node by an empty one",                     MemberFaults::replaceNode, MEMBERSHIP),
        type("remove-node",  "add a replica, and remove another",                  MemberFaults::removeNode, MEMBERSHIP),
        type("scale",        "add a replica, and scale back",                      MemberFaults::scale, MEMBERSHIP));
    // spotless:on

    private ClusterctlFaults() {}

    /// {@return a schedule like that of [RandomFaults#plan], in which these faults take their turns beside the others}
    ///
    /// So they overlap with the other faults instead of each other, and take no turns away from them.
    public static List<ScheduledFault> planBeside(
            List<FaultType> types, Duration length, long nodeTimeoutMs, long meanGapMs, long seed) {
        List<FaultType> own = types.stream().filter(ALL::contains).toList();
        List<FaultType> others = types.stream().filter(type -> !ALL.contains(type)).toList();
        long ownGapMs = Math.max(meanGapMs, Math.min(GAP_FACTOR * meanGapMs, GAP_MAX_MS));
        return Stream.concat(
                        RandomFaults.plan(others, length, nodeTimeoutMs, meanGapMs, seed).stream(),
                        RandomFaults.plan(own, length, nodeTimeoutMs, ownGapMs, ~seed).stream())
                .sorted(Comparator.comparingLong(ScheduledFault::atMs))
                .toList();
    }

    /// {@return a fault whose injection is a series of commands, and that needs no heal}
    ///
    /// @param procedure returns the result of the command without which the fault has no effect
    static Fault of(
            FaultContext context,
            String subject,
            String detail,
            Supplier<Clusterctl.Result> procedure) {
        context.holdFor(0);
        return held(subject, detail, procedure);
    }

    /// {@return the same, but the fault lasts for its scheduled duration}
    static Fault held(String subject, String detail, Supplier<Clusterctl.Result> procedure) {
        var done = new AtomicBoolean();
        return new Fault(
                "clusterctl",
                subject,
                detail,
                () -> done.set(requireAccepted(procedure.get()).isDone()),
                done::get);
    }

    /// {@return the result; the fault is not injected if the command was refused}
    private static Clusterctl.Result requireAccepted(Clusterctl.Result result) {
        NotInjectedException.require(!result.isRefused(), result.summary());
        return result;
    }

    private static FaultType type(
            String name,
            String description,
            Function<FaultContext, Fault> prepare,
            Capability... needs) {
        return new FaultType(
                PREFIX + name,
                "operations",
                EnumSet.of(LOCAL_TOOLS, needs),
                description,
                context -> {
                    NotInjectedException.require(
                            context.cluster.server().isDunlin(), "it needs Dunlin nodes");
                    context.admin.operator.takeTurn(context);
                    return prepare.apply(context);
                });
    }
}
