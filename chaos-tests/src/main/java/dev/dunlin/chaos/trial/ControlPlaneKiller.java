// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// Deletes the control plane's pod a few times at random moments, without giving it time to end its work.
///
/// Thread: its own.
final class ControlPlaneKiller implements AutoCloseable {
    private static final int TIMES = 3;
    private static final int PAUSE_MS_MAX = 15_000;
    private static final Duration LOOK = Duration.ofMillis(200);

    private final Trial trial;
    private final SplittableRandom random;
    private final Workers workers = new Workers();

    ControlPlaneKiller(Trial trial) {
        this.trial = trial;
        random = trial.random().split();
        workers.start("control-plane-killer", this::run);
    }

    private void run(BooleanSupplier stopped) {
        for (int time = 0; time < TIMES; time++) {
            long untilNs = System.nanoTime() + random.nextInt(PAUSE_MS_MAX) * 1_000_000L;
            while (System.nanoTime() < untilNs) {
                if (stopped.getAsBoolean()) {
                    return;
                }
                Cluster.pass(LOOK);
            }
            trial.tell("the control plane is killed");
            trial.namespace()
                    .kubectl(
                            "delete",
                            "pod",
                            "-l",
                            trial.namespace().selector("control-plane"),
                            "--grace-period=0",
                            "--force",
                            "--wait=false");
        }
    }

    @Override
    public void close() {
        workers.stopAll();
    }
}
