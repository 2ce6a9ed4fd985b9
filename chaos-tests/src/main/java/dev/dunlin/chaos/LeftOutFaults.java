// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.nemesis.FaultType;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Says which faults a target cannot inject, and which a setup does not survive by design. Pure.
final class LeftOutFaults {
    private static final List<String> CRASH_WHOLE_SHARDS =
            List.of("kill-all", "power-cut-all", "file-restart-shard");

    private LeftOutFaults() {}

    /// {@return why a schedule must not have this fault; empty if it may}
    static Optional<String> reason(
            FaultType type, ClusterSettings settings, String target, Set<Capability> capabilities) {
        String name = type.name();
        if (!capabilities.containsAll(type.needs())) {
            return Optional.of(target + " cannot do here");
        }
        if (!type.isAllowedIn(settings.options().durability())) {
            return Optional.of("lossless mode does not cover old copies of files");
        }
        if (settings.isOneShard() && type.needsTwoShards()) {
            return Optional.of("it needs two shards");
        }
        if (!settings.syncsAlways() && CRASH_WHOLE_SHARDS.contains(name)) {
            return Optional.of("a crash of a whole shard needs appendfsync always");
        }
        if (!settings.syncsAlways() && settings.isLossless() && name.equals("disk-full")) {
            // The node ends when it cannot write nodes.conf. By then it may be the only member.
            return Optional.of("a crash of the only member needs appendfsync always");
        }
        if (settings.options().minCopies() > 1 && name.equals("add-node")) {
            return Optional.of("a primary without replicas cannot meet min-copies");
        }
        return Optional.empty();
    }
}
