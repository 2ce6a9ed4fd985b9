// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// A time in which a node kept clients waiting, as `INFO stalls` lists it (ADR 133).
///
/// @param number counts from 1 since the node has started
/// @param startMs Unix time
public record NodeStall(long number, long startMs, long durationMs, Reason reason) {
    /// The section of INFO with the list. It is not among the default ones.
    public static final String SECTION = "stalls";

    /// In `INFO stats`: the number of the latest stall.
    public static final String TOTAL_FIELD = "total_stalls";

    /// In `INFO stats`: whether the user who asks may see the list.
    public static final String READABLE_FIELD = "stalls_readable";

    /// The list names other users and their commands, so it needs the same right as the slow log.
    public static final String RIGHT = "slowlog|get";

    private static final String FIELD_PREFIX = "stall_";

    /// A cause can explain a stall of a later one, but not of an earlier one. The words are stable.
    public enum Cause {
        /// The process did not run: it was stopped, its machine was paused, or it got no CPU.
        FROZEN,
        GC,
        COMMAND,
        /// A write, sync or rename of the append-only file.
        SYNC,
        COMMIT,
        MEMORY;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// A cause with its particulars. Those of other causes are empty.
    ///
    /// @param command its name, without arguments
    /// @param user the ACL user who sent the command
    /// @param waitedFor of a commit: the id of a replica, `disk` or `copies`
    public record Reason(Cause cause, String command, String user, String waitedFor) {
        public static Reason of(Cause cause) {
            return new Reason(cause, "", "", "");
        }

        public static Reason ofCommand(String command, String user) {
            return new Reason(Cause.COMMAND, command, user, "");
        }

        public static Reason ofCommit(String waitedFor) {
            return new Reason(Cause.COMMIT, "", "", waitedFor);
        }
    }

    /// {@return the name of its field in INFO}
    public String field() {
        return FIELD_PREFIX + number;
    }

    public String encode() {
        var fields =
                new Fields()
                        .add("time", startMs)
                        .add("ms", durationMs)
                        .add("cause", reason.cause().word());
        return switch (reason.cause()) {
            case COMMAND ->
                    fields.add("command", reason.command())
                            .add("user", URLEncoder.encode(reason.user(), UTF_8))
                            .encode();
            case COMMIT -> fields.add("waited-for", reason.waitedFor()).encode();
            case FROZEN, GC, SYNC, MEMORY -> fields.encode();
        };
    }

    /// {@return the stalls in these fields of INFO, by number} One whose cause only a later release knows leaves a gap in the numbers.
    public static List<NodeStall> of(Map<String, String> info) {
        return Info.records(info, FIELD_PREFIX, NodeStall::parse).stream()
                .sorted(Comparator.comparingLong(NodeStall::number))
                .toList();
    }

    private static NodeStall parse(String number, Fields fields) {
        return new NodeStall(
                Long.parseLong(number),
                fields.number("time"),
                fields.number("ms"),
                new Reason(
                        Cause.valueOf(fields.text("cause").toUpperCase(Locale.ROOT)),
                        fields.optional("command").orElse(""),
                        URLDecoder.decode(fields.optional("user").orElse(""), UTF_8),
                        fields.optional("waited-for").orElse("")));
    }
}
