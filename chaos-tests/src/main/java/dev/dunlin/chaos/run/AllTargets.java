// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The targets of the suite by name.
public final class AllTargets {
    public static final List<String> NAMES = Targets.NAMES;

    private AllTargets() {}

    /// {@return why this machine cannot provide the target; empty if it can}
    public static Optional<String> obstacle(String name) {
        return Targets.obstacle(name);
    }

    /// {@return what the target can do on this machine}
    public static Set<Capability> capabilities(String name) {
        return Targets.capabilities(name);
    }

    static Target open(String name) {
        return Targets.open(name);
    }
}
