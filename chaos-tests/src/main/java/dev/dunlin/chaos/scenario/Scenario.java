// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.run.Claim;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A named experiment. Stateless: one instance serves all runs.
public abstract class Scenario {
    /// Its name on the command line.
    public final String name;

    /// What happens, in a sentence.
    public final String story;

    /// The nemesis alias it belongs to: `kill`, `pause`, `partition` or `restart`.
    public final String nemesis;

    /// Whether another node has to take over.
    final boolean expectsPromotion;

    /// The faults that an environment must offer.
    public final Set<Capability> requires;

    Scenario(
            String name,
            String story,
            String nemesis,
            boolean expectsPromotion,
            Capability... requires) {
        this.name = name;
        this.story = story;
        this.nemesis = nemesis;
        this.expectsPromotion = expectsPromotion;
        this.requires = EnumSet.copyOf(List.of(requires));
    }

    /// Runs traffic and faults; returns when the fault is healed as far as the scenario heals it.
    public abstract FaultWindow play(Stage stage);

    /// {@return the claims of this scenario; those of every scenario are added by the runner}
    public abstract List<Claim> judge(Failover failover);
}
