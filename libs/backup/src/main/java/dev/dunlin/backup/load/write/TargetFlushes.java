// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Shard;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Counts how often the databases of a target were emptied or swapped.
public final class TargetFlushes {
    public static final Set<String> COMMANDS = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB");

    private static final Pattern ROW =
            Pattern.compile(
                    "^cmdstat_(\\w+):calls=(\\d{1,18}),.*failed_calls=(\\d{1,18})",
                    Pattern.MULTILINE);

    private TargetFlushes() {}

    /// {@return the sum of all shards} One without INFO commandstats adds nothing.
    public static long count(Target target) throws IOException {
        long calls = 0;
        for (Shard shard : target.shards()) {
            calls += target.servers().ask(shard.address(), TargetFlushes::count);
        }
        return calls;
    }

    private static long count(Link link) throws IOException {
        long calls = 0;
        if (link.attempt("INFO", "commandstats") instanceof String text) {
            for (Matcher row = ROW.matcher(text); row.find(); ) {
                if (COMMANDS.contains(row.group(1).toUpperCase(Locale.ROOT))) {
                    calls += Long.parseLong(row.group(2)) - Long.parseLong(row.group(3));
                }
            }
        }
        return calls;
    }
}
