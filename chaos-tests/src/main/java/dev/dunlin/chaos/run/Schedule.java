// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import java.util.List;

/// Decides which faults happen when.
public interface Schedule {
    /// Injects faults through [RunContext#nemesis], and returns when traffic is to end. The runner heals the faults that are still active.
    void play(RunContext run);

    /// Takes the last steps on a cluster that has settled, when the history is complete. {@return the claims about them}
    default List<Claim> finish(RunContext run) {
        return List.of();
    }

    /// {@return the claims that only hold for these faults}
    default List<Claim> judge(Evidence evidence) {
        return List.of();
    }
}
