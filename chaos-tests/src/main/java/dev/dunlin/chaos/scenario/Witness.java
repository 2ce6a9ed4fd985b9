// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.checker.StaleReads;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.JudgedClient;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The witness key: its value shows whether a node answers with outdated data.
final class Witness {
    private static final int ATTEMPTS_MAX = 50;
    private static final Duration READ_INTERVAL = Duration.ofMillis(20);

    private Witness() {}

    /// Starts a client that keeps reading from the primary which will be hit, whatever it replies.
    static void startReader(Stage stage) {
        stage.workers().start("witness", stopped -> read(stage, stopped));
    }

    private static void read(Stage stage, BooleanSupplier stopped) {
        try (JudgedClient reader = stage.pinned(stage.primary(), RunContext.GROUP_A)) {
            while (!stopped.getAsBoolean()) {
                reader.read(stage.witnessKey());
                Cluster.pass(READ_INTERVAL);
            }
        }
    }

    /// {@return the claim that `who` answers no read with an outdated value}
    static Claim notStale(Failover failover, String who) {
        return failover.none(
                "C7",
                who + " answers no read with an outdated value",
                failover.stale().stream().map(StaleReads.BadRead::read).toList(),
                "stale reads");
    }

    /// Writes a newer value through the promoted node; a later read of an older one is stale.
    static void overwrite(Stage stage, List<FailoverProbe> probes) {
        try (JudgedClient successor = stage.pinned(stage.promoted(probes), RunContext.GROUP_B)) {
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                if (successor.write(stage.witnessKey(), "new:" + attempt).isOk()) {
                    return;
                }
            }
        }
        throw new HarnessException("the promoted node stops accepting writes");
    }
}
