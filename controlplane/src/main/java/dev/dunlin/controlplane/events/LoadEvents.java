// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.LoadReport.State;
import dev.dunlin.base.cluster.ReceivedLoad;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Describes the restores, imports and merges that members know of (ADR 119).
final class LoadEvents {
    private static final int SLOTS_CHARS_MAX = 60;

    private LoadEvents() {}

    /// {@return one event for each load: its end if any node knows that, or else its start}
    static List<Event> of(ClusterSnapshot now) {
        var loads = new LinkedHashMap<String, ReceivedLoad>();
        for (ClusterNode node : now.topology().nodes()) {
            for (ReceivedLoad load : ReceivedLoad.of(now.infoOf(node))) {
                loads.merge(
                        load.report().id(),
                        load,
                        (one, other) -> one.report().state() == State.STARTED ? other : one);
            }
        }
        return loads.values().stream().map(LoadEvents::event).toList();
    }

    private static Event event(ReceivedLoad load) {
        LoadReport report = load.report();
        LoadReport.Subject subject = report.subject();
        LoadReport.Counts counts = report.counts();
        var details = new HashMap<String, String>();
        details.put(Event.REPORT, report.id() + "-" + word(report.state()));
        details.put("load", report.id());
        details.put("kind", word(subject.action()));
        details.put("state", report.state().name());
        details.put("caller", subject.caller());
        details.put("user", load.user());
        details.put("address", load.address());
        details.put("source", subject.source());
        details.put("slots", subject.slots());
        details.put("replaces", Boolean.toString(subject.replaces()));
        details.put("estimated", Boolean.toString(counts.estimated()));
        if (subject.dataMs() > 0) {
            details.put("dataTimeMs", Long.toString(subject.dataMs()));
        }
        Map.of(
                        "written", counts.written(),
                        "commands", counts.commands(),
                        "kept", counts.kept(),
                        "overwritten", counts.overwritten(),
                        "deleted", counts.deleted())
                .forEach((name, count) -> {
                    if (count >= 0) {
                        details.put(name, Long.toString(count));
                    }
                });
        return new Event(load.unixMs(), Event.Kind.LOAD, "cluster", text(load), details);
    }

    /// The source comes last, because a long text is cut.
    private static String text(ReceivedLoad load) {
        LoadReport report = load.report();
        LoadReport.Subject subject = report.subject();
        return word(subject.action())
                + " of "
                + (subject.slots().length() > SLOTS_CHARS_MAX
                        ? "several ranges of slots"
                        : "slots " + subject.slots())
                + switch (report.state()) {
                    case STARTED -> " started";
                    case SUCCEEDED -> " succeeded: " + written(report.counts());
                    case FAILED -> " failed: up to " + written(report.counts());
                    case INTERRUPTED -> " was interrupted: up to " + written(report.counts());
                }
                + replaced(report)
                + "; by "
                + subject.caller()
                + " as user "
                + load.user()
                + " from "
                + load.address()
                + "; source: "
                + subject.source()
                + (subject.dataMs() > 0 ? ", as of " + Instant.ofEpochMilli(subject.dataMs()) : "");
    }

    private static String written(LoadReport.Counts counts) {
        return count(counts.written(), "key")
                + (counts.commands() > 0 ? " and " + count(counts.commands(), "command") : "")
                + " written"
                + (counts.kept() > 0 ? ", " + counts.kept() + " kept" : "");
    }

    /// These numbers are the preview's, so they are facts only after a success.
    private static String replaced(LoadReport report) {
        LoadReport.Counts counts = report.counts();
        String about = counts.estimated() ? "about " : "";
        var parts = new ArrayList<String>();
        if (counts.overwritten() != 0) {
            parts.add(number(about, counts.overwritten()) + " overwritten");
        }
        if (counts.deleted() != 0) {
            parts.add(number(about, counts.deleted()) + " deleted");
        }
        if (parts.isEmpty()) {
            return "";
        }
        return (report.state() == State.SUCCEEDED ? ", " : "; planned: ")
                + String.join(", ", parts);
    }

    private static String number(String about, long count) {
        return count < 0 ? "an unknown number" : about + count;
    }

    private static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
