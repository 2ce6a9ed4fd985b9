// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Task;
import dev.dunlin.base.http.HttpPages;
import dev.dunlin.formats.memory.UnixDatagrams;
import java.io.Closeable;
import java.time.Duration;
import java.util.Map;

/// Gives systemd the answers of `/live` and `/ready`, if the unit has `WatchdogSec`. It needs no port.
///
/// Thread: its own.
final class SystemdWatchdog {
    private static final long PERIOD_MS_MAX = 5000;
    private static final long PERIOD_MS_MIN = 100;

    private SystemdWatchdog() {}

    /// {@return what ends the notifications}
    static Closeable start(
            Map<String, String> variables, HttpPages.Source probes, Notices notices) {
        String socket = variables.getOrDefault("NOTIFY_SOCKET", "");
        String timeoutUs = variables.getOrDefault("WATCHDOG_USEC", "");
        if (socket.isEmpty() || !timeoutUs.matches("\\d{1,18}")) {
            return () -> {};
        }
        long periodMs =
                Math.clamp(Long.parseLong(timeoutUs) / 1000 / 4, PERIOD_MS_MIN, PERIOD_MS_MAX);
        return new Task<Boolean>(() -> {
            while (true) {
                if (!UnixDatagrams.send(socket, message(probes), 0)) {
                    notices.repeated("warning: systemd cannot be reached at " + socket);
                }
                Parallel.pause(Duration.ofMillis(periodMs));
            }
        });
    }

    static String message(HttpPages.Source probes) {
        return "STATUS="
                + probes.whyNotReady().map(cause -> "Not ready: " + cause).orElse("Ready")
                + (probes.whyNotLive().isEmpty() ? "\nWATCHDOG=1\n" : "\n");
    }
}
