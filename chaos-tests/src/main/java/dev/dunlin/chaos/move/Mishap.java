// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// One cell of the matrix: what happens to whom, and at which step of a move.
public record Mishap(Step step, Harm harm, Victim victim) {
    /// The states of the source.
    public enum Step {
        OFFERING("reading-establish-response"),
        COPYING("snapshotting"),
        CATCHING_UP("replicating"),
        PREPARING("waiting-to-pause"),
        HOLDING("failover-paused"),
        TAKING("failover-granted"),
        DONE("success");

        /// As CLUSTER GETSLOTMIGRATIONS says it.
        final String word;

        Step(String word) {
            this.word = word;
        }
    }

    /// What happens.
    public enum Harm {
        KILL,
        PAUSE,
        PARTITION
    }

    /// To whom it happens.
    public enum Victim {
        SOURCE,
        TARGET,
        /// The clusterctl that has ordered the move.
        STARTER,
        /// The source's replica, which is promoted first.
        SOURCE_HEIR,
        /// The target's replica, which is promoted first.
        TARGET_HEIR
    }

    /// {@return every combination}
    public static List<Mishap> matrix(List<Step> steps, List<Harm> harms, List<Victim> victims) {
        List<Mishap> all = new ArrayList<>();
        for (Step step : steps) {
            for (Harm harm : harms) {
                victims.forEach(victim -> all.add(new Mishap(step, harm, victim)));
            }
        }
        return all;
    }

    @Override
    public String toString() {
        return (harm + " " + victim + " at " + step).toLowerCase(Locale.ROOT);
    }
}
