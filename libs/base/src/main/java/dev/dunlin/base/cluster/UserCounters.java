// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;

/// What the clients of one ACL user have used of a node, as `INFO userstats` reports it.
///
/// @param name one character for each byte
/// @param microseconds execution time
/// @param denials commands that the user's rules did not allow
public record UserCounters(
        String name, long commands, long microseconds, long bytesIn, long bytesOut, long denials) {
    public static final String SECTION = "userstats";

    /// 1 if the caller may see the users, else 0.
    public static final String VISIBLE_FIELD = "users_visible";

    /// A node shows other users only to a caller who may run this command, which lists their names.
    public static final String PERMISSION = "acl|users";

    /// A number follows.
    public static final String FIELD_PREFIX = "userstat_";

    public static UserCounters none(String name) {
        return new UserCounters(name, 0, 0, 0, 0, 0);
    }

    public static List<UserCounters> of(Map<String, String> info) {
        return Info.records(
                info,
                FIELD_PREFIX,
                (_, fields) ->
                        new UserCounters(
                                URLDecoder.decode(fields.text("name"), ISO_8859_1),
                                fields.number("commands"),
                                fields.number("usec"),
                                fields.number("bytes_in"),
                                fields.number("bytes_out"),
                                fields.number("denials")));
    }

    public String encode() {
        return new Fields()
                .add("name", URLEncoder.encode(name, ISO_8859_1))
                .add("commands", commands)
                .add("usec", microseconds)
                .add("bytes_in", bytesIn)
                .add("bytes_out", bytesOut)
                .add("denials", denials)
                .encode();
    }
}
