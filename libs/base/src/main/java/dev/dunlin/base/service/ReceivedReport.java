// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.service;

import dev.dunlin.base.cluster.Fields;
import java.util.Optional;

/// A report as a node keeps it. The times are Unix times by that node's clock.
///
/// @param sinceMs when any process of this service has first reported, so a restart does not hide a lasting failure
public record ReceivedReport(ServiceReport report, long receivedMs, long sinceMs) {
    /// {@return empty if it is not a text of [#encode]} It may be of a service that only a later release knows.
    public static Optional<ReceivedReport> parse(String text) {
        try {
            Fields fields = Fields.parse(text);
            return Optional.of(
                    new ReceivedReport(
                            ServiceReport.parse(text),
                            fields.number("received"),
                            fields.number("since")));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public String encode() {
        return new Fields().add("received", receivedMs).add("since", sinceMs)
                + ";"
                + report.encode();
    }
}
