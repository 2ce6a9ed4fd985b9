// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a node has seen on the cluster bus since it started, so that a control plane can date its events (ADR 134).
///
/// The times are those of the holder's clock. INFO shows them as ages, because the clocks of two machines may differ.
///
/// @param restarted whether the node was a member already when it started
public record BusHistory(boolean restarted, List<Absence> absences, List<Outage> outages) {
    public static final BusHistory NONE = new BusHistory(false, List.of(), List.of());

    /// The time of what has not happened. It is later than any other.
    public static final long NEVER = Long.MAX_VALUE;

    private static final String RESTARTED = "restarted";
    private static final Pattern FIELD = Pattern.compile("(?:absence|outage)_(\\d{1,18})");
    private static final Pattern ABSENCE =
            Pattern.compile(
                    "id=([0-9a-f]{40}),since_ms_ago=(\\d{1,15}),failed_ms_ago=(-1|\\d{1,15}),back_ms_ago=(-1|\\d{1,15})(?:,.*)?");
    private static final Pattern OUTAGE =
            Pattern.compile(
                    "id=([0-9a-f]{40}),slots=(\\d{1,5}),restart=([01]),since_ms_ago=(\\d{1,15}),until_ms_ago=(\\d{1,15})(?:,.*)?");

    /// A time in which nothing was heard from another node.
    ///
    /// @param number unique among the absences and outages of this run
    /// @param sinceMs when it was last heard, or when its process was found to be gone
    /// @param failedMs when a majority agreed that it had failed, or [#NEVER]
    /// @param backMs when it was heard again, or [#NEVER]
    public record Absence(long number, NodeId node, long sinceMs, long failedMs, long backMs) {
        public boolean hasFailed() {
            return failedMs != NEVER;
        }

        public boolean hasEnded() {
            return backMs != NEVER;
        }
    }

    /// A time, now over, in which slots were not served.
    ///
    /// @param cause the first primary that was missing; the node itself if none was
    /// @param restart whether `sinceMs` is only the start of this node, and the outage has begun earlier
    public record Outage(
            long number, NodeId cause, int slots, boolean restart, long sinceMs, long untilMs) {}

    public BusHistory {
        absences = List.copyOf(absences);
        outages = List.copyOf(outages);
    }

    /// {@return the history in a node's INFO, without the fields that cannot be parsed}
    ///
    /// @param receivedMs when that reply arrived, by the caller's clock
    public static BusHistory of(Map<String, String> info, long receivedMs) {
        var absences = new ArrayList<Absence>();
        var outages = new ArrayList<Outage>();
        info.forEach((name, value) -> {
            Matcher field = FIELD.matcher(name);
            if (!field.matches()) {
                return;
            }
            long number = Long.parseLong(field.group(1));
            Matcher absence = ABSENCE.matcher(value);
            Matcher outage = OUTAGE.matcher(value);
            if (absence.matches()) {
                absences.add(
                        new Absence(
                                number,
                                new NodeId(absence.group(1)),
                                time(absence.group(2), receivedMs),
                                time(absence.group(3), receivedMs),
                                time(absence.group(4), receivedMs)));
            } else if (outage.matches()) {
                outages.add(
                        new Outage(
                                number,
                                new NodeId(outage.group(1)),
                                Integer.parseInt(outage.group(2)),
                                outage.group(3).equals("1"),
                                time(outage.group(4), receivedMs),
                                time(outage.group(5), receivedMs)));
            }
        });
        return new BusHistory(Info.number(info, RESTARTED, 0) == 1, absences, outages);
    }

    /// {@return since when a node has been absent; -1 if it is not}
    public long absentSinceMs(NodeId node) {
        return absences.stream()
                .filter(absence -> absence.node().equals(node) && !absence.hasEnded())
                .mapToLong(Absence::sinceMs)
                .max()
                .orElse(-1);
    }

    /// {@return the fields of INFO}
    public Map<String, String> fields(long nowMs) {
        var fields = new LinkedHashMap<String, String>();
        fields.put(RESTARTED, restarted ? "1" : "0");
        for (Absence absence : absences) {
            fields.put(
                    "absence_" + absence.number(),
                    String.join(
                            ",",
                            "id=" + absence.node().value(),
                            "since_ms_ago=" + age(absence.sinceMs(), nowMs),
                            "failed_ms_ago=" + age(absence.failedMs(), nowMs),
                            "back_ms_ago=" + age(absence.backMs(), nowMs)));
        }
        for (Outage outage : outages) {
            fields.put(
                    "outage_" + outage.number(),
                    String.join(
                            ",",
                            "id=" + outage.cause().value(),
                            "slots=" + outage.slots(),
                            "restart=" + (outage.restart() ? 1 : 0),
                            "since_ms_ago=" + age(outage.sinceMs(), nowMs),
                            "until_ms_ago=" + age(outage.untilMs(), nowMs)));
        }
        return fields;
    }

    /// The bus may have read its clock after the caller did.
    private static long age(long timeMs, long nowMs) {
        return timeMs == NEVER ? -1 : Math.max(0, nowMs - timeMs);
    }

    private static long time(String age, long nowMs) {
        return age.equals("-1") ? NEVER : nowMs - Long.parseLong(age);
    }
}
