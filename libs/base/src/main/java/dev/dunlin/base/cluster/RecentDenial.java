// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;

/// How often a node has denied one command to one ACL user, as `INFO denials` reports it.
///
/// @param user one character for each byte
/// @param reason what the user lacks: `command`, `key`, `channel` or `database`
/// @param agoMs since the last time
/// @param dangerous whether the command is in the category `@dangerous`
public record RecentDenial(
        String user, String command, String reason, long count, long agoMs, boolean dangerous) {
    public static final String SECTION = "denials";

    /// A number follows.
    public static final String FIELD_PREFIX = "denial_";

    /// A node forgets denials that have not recurred for this long.
    public static final long KEPT_MS = 600_000;

    public static List<RecentDenial> of(Map<String, String> info) {
        return Info.records(
                info,
                FIELD_PREFIX,
                (_, fields) ->
                        new RecentDenial(
                                URLDecoder.decode(fields.text("user"), ISO_8859_1),
                                fields.text("command"),
                                fields.text("reason"),
                                fields.number("count"),
                                fields.number("ago_ms"),
                                fields.optional("dangerous").map(Boolean::valueOf).orElse(false)));
    }

    public String encode() {
        return new Fields()
                .add("user", URLEncoder.encode(user, ISO_8859_1))
                .add("command", command)
                .add("reason", reason)
                .add("count", count)
                .add("ago_ms", agoMs)
                .add("dangerous", dangerous)
                .encode();
    }
}
