// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// One cell of the matrix: which fault hits which process, at which step of a slot migration.
public record MigrationFault(Step step, Kind kind, Victim victim) {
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
    public enum Kind {
        KILL,
        PAUSE,
        PARTITION
    }

    /// To whom it happens.
    public enum Victim {
        SOURCE,
        TARGET,
        /// The clusterctl that has started the migration.
        STARTER,
        /// The source's replica, which is promoted first.
        SOURCE_HEIR,
        /// The target's replica, which is promoted first.
        TARGET_HEIR
    }

    /// {@return every combination}
    public static List<MigrationFault> matrix(
            List<Step> steps, List<Kind> kinds, List<Victim> victims) {
        List<MigrationFault> all = new ArrayList<>();
        for (Step step : steps) {
            for (Kind kind : kinds) {
                victims.forEach(victim -> all.add(new MigrationFault(step, kind, victim)));
            }
        }
        return all;
    }

    /// {@return a name such as `kill-target-at-taking`}
    public String name() {
        return (kind + "-" + victim + "-at-" + step).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// {@return the options that select it}
    public String options() {
        return " --step %s --harm %s --victim %s"
                .formatted(step, kind, victim)
                .toLowerCase(Locale.ROOT);
    }
}
