// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.kubernetes.KubernetesTarget;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The targets of the suite by name.
public final class AllTargets {
    public static final List<String> NAMES =
            Stream.concat(Targets.NAMES.stream(), Stream.of(KubernetesTarget.NAME)).toList();

    private AllTargets() {}

    /// {@return why this machine cannot provide the target; empty if it can}
    public static Optional<String> obstacle(String name) {
        return name.equals(KubernetesTarget.NAME)
                ? KubernetesTarget.obstacle()
                : Targets.obstacle(name);
    }

    /// {@return what the target can do on this machine}
    public static Set<Capability> capabilities(String name) {
        return name.equals(KubernetesTarget.NAME)
                ? KubernetesTarget.CAPABILITIES
                : Targets.capabilities(name);
    }

    static Target open(String name) {
        return name.equals(KubernetesTarget.NAME) ? new KubernetesTarget() : Targets.open(name);
    }
}
