// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// Adds up the CPU time of each part from samples, so that killed processes count too. Thread: one owner.
final class CpuMeter {
    private final Parts parts;
    private final Map<ProcessHandle, Duration> last = new HashMap<>();
    private final Map<String, Double> seconds = new LinkedHashMap<>();

    CpuMeter(Parts parts) throws IOException {
        this.parts = parts;
        sample();
        seconds.replaceAll((_, _) -> 0.0);
    }

    void sample() throws IOException {
        parts.processes()
                .forEach((part, processes) -> {
                    for (ProcessHandle process : processes) {
                        Duration before = last.getOrDefault(process, Duration.ZERO);
                        Duration now = process.info().totalCpuDuration().orElse(before);
                        last.put(process, now);
                        seconds.merge(part, now.minus(before).toMillis() / 1000.0, Double::sum);
                    }
                });
    }

    Map<String, Double> seconds() {
        return seconds;
    }
}
