// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;

/// Reports the problems of a command that runs until it is stopped. One that lasts is repeated only now and then.
///
/// Thread: any.
public final class Notices {
    private static final Duration REPEAT_PERIOD = Duration.ofMinutes(1);

    private final Progress progress;
    private final Map<String, Long> shownNs = new HashMap<>();

    public Notices(Progress progress) {
        this.progress = progress;
    }

    public void info(String line) {
        progress.note(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line);
    }

    /// Same as [#info], unless the line has been shown lately.
    public synchronized void repeated(String line) {
        shownNs.values().removeIf(ns -> System.nanoTime() - ns > REPEAT_PERIOD.toNanos());
        if (shownNs.putIfAbsent(line, System.nanoTime()) == null) {
            info(line);
        }
    }

    public void warn(IOException failure) {
        BackupException known = BackupException.of(failure);
        repeated(
                "warning: "
                        + known.getMessage()
                        + (known.mayPass() ? "" : ". Next: " + known.next()));
    }
}
