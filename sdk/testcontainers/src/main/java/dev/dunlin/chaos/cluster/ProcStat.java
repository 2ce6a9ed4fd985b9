// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the kernel says about a process in `/proc/PID/stat`.
///
/// @param state one letter: `T` is stopped, `Z` is a zombie
/// @param startTicks start time since boot; together with the pid it identifies one process for good
record ProcStat(char state, long startTicks) {
    // Positions after the command name, which is the only field that can contain blanks.
    private static final int STATE = 0;
    private static final int START_TICKS = 19;

    /// Empty when there is no such process.
    static Optional<ProcStat> of(long pid) {
        String line;
        try {
            line =
                    Files.readString(
                            Path.of("/proc", Long.toString(pid), "stat"),
                            StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return Optional.empty();
        }
        List<String> fields = List.of(line.substring(line.lastIndexOf(')') + 2).split(" ", -1));
        return Optional.of(
                new ProcStat(fields.get(STATE).charAt(0), Long.parseLong(fields.get(START_TICKS))));
    }

    /// {@return whether the process exists and is not a zombie; it may be frozen}
    static boolean alive(long pid) {
        return of(pid).map(stat -> stat.state() != 'Z' && stat.state() != 'X').orElse(false);
    }

    /// {@return a size in the `status` file of a process; 0 when it is gone}
    static long statusBytes(long pid, String field) {
        try (var lines = Files.lines(Path.of("/proc", Long.toString(pid), "status"))) {
            return lines.filter(line -> line.startsWith(field + ":"))
                    .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(0);
        } catch (IOException | UncheckedIOException _) {
            return 0;
        }
    }
}
