// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Estimates how long a server works for one client. There are two upper bounds, and it takes the lower one: the time that INFO commandstats
/// shows for the client's commands, which others may use too, and the time that the client has waited for replies.
///
/// Thread: one at a time.
final class BusyTime {
    private static final Pattern ROW =
            Pattern.compile(
                    "^cmdstat_(([^:|\\s]+)[^:\\s]*):calls=\\d+,usec=(\\d{1,15})",
                    Pattern.MULTILINE);

    private final Set<String> commands = new HashSet<>();
    private Map<String, Long> microsByRow = Map.of();
    private long waitedNs;

    void sent(byte[] command) {
        commands.add(new String(command, ISO_8859_1));
    }

    boolean hasUnmeasured() {
        return waitedNs > 0;
    }

    void waited(long ns) {
        waitedNs += ns;
    }

    /// {@return the time since the last call}
    ///
    /// @param commandstats empty if the server does not show them
    Duration measure(String commandstats) {
        Map<String, Long> now = new HashMap<>();
        long micros = 0;
        for (Matcher row = ROW.matcher(commandstats); row.find(); ) {
            long total = Long.parseLong(row.group(3));
            now.put(row.group(1), total);
            if (commands.contains(row.group(2).toUpperCase(Locale.ROOT))) {
                micros += Math.max(0, total - microsByRow.getOrDefault(row.group(1), 0L));
            }
        }
        long busyNs = now.isEmpty() ? waitedNs : 1000 * Math.min(waitedNs / 1000, micros);
        microsByRow = now;
        waitedNs = 0;
        return Duration.ofNanos(busyNs);
    }
}
