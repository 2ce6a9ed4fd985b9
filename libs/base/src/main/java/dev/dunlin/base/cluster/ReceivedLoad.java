// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// A report as a node keeps it, with what the node itself knows of the sender.
///
/// @param unixMs when it arrived
/// @param user the ACL user
public record ReceivedLoad(LoadReport report, long unixMs, String user, String address) {
    /// How many a node keeps.
    public static final int KEPT_MAX = 16;

    private static final String FIELD = "load_";

    public ReceivedLoad {
        user = LoadReport.name(user);
        address = LoadReport.name(address);
    }

    /// {@return empty if it is not a text of [#encode]} It may be of an action that only a later release knows.
    public static Optional<ReceivedLoad> parse(String text) {
        try {
            Fields fields = Fields.parse(text);
            return Optional.of(
                    new ReceivedLoad(
                            LoadReport.parse(text),
                            fields.number("received"),
                            LoadReport.unescaped(fields.text("user")),
                            LoadReport.unescaped(fields.text("address"))));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public String encode() {
        return new Fields()
                        .add("received", unixMs)
                        .add("user", LoadReport.escaped(user))
                        .add("address", LoadReport.escaped(address))
                + ";"
                + report.encode();
    }

    /// {@return the loads that a node's INFO reports, oldest first}
    public static List<ReceivedLoad> of(Map<String, String> info) {
        return IntStream.range(0, KEPT_MAX)
                .mapToObj(index -> info.get(FIELD + index))
                .flatMap(text -> Optional.ofNullable(text).flatMap(ReceivedLoad::parse).stream())
                .toList();
    }

    /// {@return the fields of INFO}
    public static Map<String, String> fields(List<ReceivedLoad> loads) {
        var fields = new LinkedHashMap<String, String>();
        loads.forEach(load -> fields.put(FIELD + fields.size(), load.encode()));
        return fields;
    }

    /// {@return the latest loads with this one at their end} It replaces an earlier report of the same load.
    public List<ReceivedLoad> addedTo(List<ReceivedLoad> loads) {
        var all = new ArrayList<>(loads);
        all.removeIf(old -> old.report.id().equals(report.id()));
        all.add(this);
        return List.copyOf(all.subList(Math.max(0, all.size() - KEPT_MAX), all.size()));
    }
}
