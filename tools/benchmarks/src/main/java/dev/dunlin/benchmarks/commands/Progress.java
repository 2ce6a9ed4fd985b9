// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.run.Report;
import java.time.Duration;

/// Prints now and then how far a part of the run is, and how long it will still take.
///
/// Thread: one.
final class Progress {
    private static final Duration INTERVAL = Duration.ofSeconds(15);

    private final Report report;
    private final String part;
    private final int total;
    private final long startNanos = System.nanoTime();
    private Duration lastReport = Duration.ZERO;
    private int done;

    Progress(Report report, String part, int total) {
        this.report = report;
        this.part = part;
        this.total = total;
    }

    void finished(Case what) {
        done++;
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        if (done == total) {
            report.line("%s: %d cases in %s", part, total, clock(elapsed));
        } else if (elapsed.minus(lastReport).compareTo(INTERVAL) >= 0) {
            lastReport = elapsed;
            report.line(
                    "%s: %d of %d, at %s; about %s left",
                    part,
                    done,
                    total,
                    what.data().family(),
                    clock(elapsed.multipliedBy((long) total - done).dividedBy(done)));
        }
    }

    private static String clock(Duration time) {
        return "%d:%02d".formatted(time.toMinutes(), time.toSecondsPart());
    }
}
