// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.Info;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Where one node's `appendonly`, `appendfsync` or `cluster-voters` comes from: a `directive_` line of `INFO`.
///
/// @param now the value in use
/// @param own the value that the node was started with; empty if nobody has chosen its `cluster-voters`
/// @param stored the value in the stored configuration, or null
/// @param version the version of the stored configuration that has set it; 0 if it is not stored
/// @param given whether `own` is an `appendfsync` from the node's files or command line, and not the default
public record DirectiveSource(
        String now, String own, @Nullable String stored, long version, boolean given) {
    public static final String APPEND_ONLY = "appendonly";
    public static final String APPEND_FSYNC = "appendfsync";

    /// {@return the directive in a node's `INFO`; empty for other servers}
    public static Optional<DirectiveSource> of(Map<String, String> info, String name) {
        var parts = new HashMap<String, String>();
        for (String part :
                info.getOrDefault("directive_" + name.replace('-', '_'), "")
                        .strip()
                        .split(",", -1)) {
            String[] pair = part.split("=", 2);
            if (pair.length == 2) {
                parts.put(pair[0], pair[1]);
            }
        }
        String now = parts.get("now");
        String own = parts.get("own");
        return now == null || own == null
                ? Optional.empty()
                : Optional.of(
                        new DirectiveSource(
                                now,
                                own,
                                parts.get("stored"),
                                Info.number(parts, "version", 0),
                                parts.containsKey("given")));
    }

    /// {@return the value after a restart with the same files and command line}
    public String afterRestart() {
        return stored == null ? own : stored;
    }
}
