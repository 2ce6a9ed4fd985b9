// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where the console is served.
///
/// @param hosts the names by which browsers may reach it, besides `localhost` and IP addresses; in lower case
/// @param server the gRPC address for the commands that it shows; it may have a wildcard, or the port 0
/// @param localDirectory their `--dir`; null unless this is a local cluster
public record ConsoleOptions(
        InetSocketAddress listen,
        Set<String> hosts,
        InetSocketAddress server,
        @Nullable Path localDirectory) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9_][a-z0-9_.-]{0,252}");

    /// Throws `IllegalArgumentException` unless `hosts` is a list of host names with commas between them.
    public static ConsoleOptions of(
            InetSocketAddress listen,
            @Nullable String hosts,
            InetSocketAddress server,
            @Nullable Path localDirectory) {
        List<String> names =
                hosts == null ? List.of() : List.of(hosts.toLowerCase(Locale.ROOT).split(",", -1));
        if (!names.stream().allMatch(NAME.asMatchPredicate())) {
            throw new IllegalArgumentException(
                    "--console-hosts wants host names without ports, not " + hosts);
        }
        return new ConsoleOptions(
                listen,
                Set.copyOf(names),
                server,
                localDirectory == null ? null : localDirectory.toAbsolutePath());
    }
}
