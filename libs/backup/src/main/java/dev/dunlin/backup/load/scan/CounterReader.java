// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.server.Link;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the [Counters] of one server, and remembers which of its commands are writes.
///
/// Thread: one at a time.
public final class CounterReader {
    private static final Pattern CALLS =
            Pattern.compile("^cmdstat_([^:\\s]+):calls=(\\d{1,18})", Pattern.MULTILINE);

    /// In a row of COMMAND INFO.
    private static final int FLAGS = 2;

    private final Map<String, Counters.Kind> kinds = new HashMap<>();

    /// The databases are listed last. Otherwise a SWAPDB in between would count as seen, but a scan would skip the database that it has filled.
    public Counters read(Link link) throws IOException {
        Map<String, Counters.Calls> commands = new HashMap<>();
        if (link.attempt("INFO", "commandstats") instanceof String text) {
            for (Matcher row = CALLS.matcher(text); row.find(); ) {
                commands.put(
                        row.group(1),
                        new Counters.Calls(Long.parseLong(row.group(2)), kind(link, row.group(1))));
            }
        }
        return new Counters(link.info(), commands);
    }

    private Counters.Kind kind(Link link, String command) throws IOException {
        Counters.Kind kind = kinds.get(command);
        if (kind == null) {
            kind = Counters.Kind.UNKNOWN;
            if (link.attempt("COMMAND", "INFO", command) instanceof List<?> rows
                    && !rows.isEmpty()
                    && rows.getFirst() instanceof List<?> row
                    && row.size() > FLAGS
                    && row.get(FLAGS) instanceof List<?> flags) {
                kind = flags.contains("write") ? Counters.Kind.WRITE : Counters.Kind.READ;
            }
            kinds.put(command, kind);
        }
        return kind;
    }
}
