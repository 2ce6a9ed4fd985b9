// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.Durability;
import java.util.Set;
import java.util.function.Function;

/// One entry of the catalogue.
///
/// @param needs what the target must be able to do
/// @param description one line for `--list`
/// @param prepare chooses the victims and reserves them
public record FaultType(
        String name,
        String group,
        Set<Capability> needs,
        String description,
        Function<FaultContext, Fault> prepare) {
    /// {@return whether a run in this mode may use it}
    ///
    /// A node cannot tell an old copy of its files from the current ones, so lossless mode makes no promise about that. All strict modes
    /// leave out the same faults, so that a seed gives them the same schedule.
    public boolean isAllowedIn(Durability mode) {
        return !mode.isStrict() || !name.startsWith("restart-old-");
    }

    /// {@return whether it involves two of the shards that the cluster was formed with}
    public boolean needsTwoShards() {
        return Set.of(
                        "endure-two-nodes",
                        "migrate-slots",
                        "kill-control-plane",
                        "clusterctl-reshard",
                        "clusterctl-rebalance")
                .contains(name);
    }

    /// {@return whether it is a pair of faults in a fixed order, which a plan uses more often}
    ///
    /// A mistake in lossless mode loses a write only under such a pair, and independent faults seldom form one.
    boolean isPair() {
        return group.equals("commit") || name.equals("file-restart-shard");
    }

    /// {@return whether it starts several JVMs, so that a plan uses it less often}
    boolean isCostly() {
        return needs.contains(Capability.LOCAL_TOOLS);
    }
}
