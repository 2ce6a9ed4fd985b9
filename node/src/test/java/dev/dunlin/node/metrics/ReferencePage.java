// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import java.util.TreeMap;
import java.util.regex.Pattern;

/// The text of docs/reference/metrics.md, from the alert rules and from what nodes export.
final class ReferencePage {
    private static final Pattern ALERT =
            Pattern.compile(
                    "(?s)alert: (\\w+).*?for: (\\w+).*?severity: (\\w+).*?summary: \"(.*?)\"\n.*?description: \"(.*?)\"\n");
    private static final Pattern METRIC = Pattern.compile("# HELP (\\w+) (.*)");

    private ReferencePage() {}

    static String of(String alerts, String scrapes) {
        var page =
                new StringBuilder(
                        """
                        # Alerts and metrics

                        `bin/dev docs` writes this page. [Monitoring](../operate/monitoring.md) says how to collect them.

                        ## Alerts

                        | Alert | Severity and delay | Fires when | What to do |
                        |---|---|---|---|
                        """);
        ALERT.matcher(alerts)
                .results()
                .forEach(alert ->
                        page.append(
                                "| `%s` | %s, %s | %s | %s |\n"
                                        .formatted(
                                                alert.group(1),
                                                alert.group(3),
                                                alert.group(2),
                                                alert.group(4)
                                                        .replaceAll(
                                                                "\\{\\{ \\$labels\\.(\\w+) }}",
                                                                "*$1*"),
                                                alert.group(5))));
        page.append(
                "\n## Metrics\n\nThe control plane has [its own](../operate/control-plane.md#probes-and-metrics),"
                        + " and so have [followers](../protect/followers.md#probes-and-metrics)."
                        + "\n\n| Metric | Meaning |\n|---|---|\n");
        var meanings = new TreeMap<String, String>();
        METRIC.matcher(scrapes)
                .results()
                .forEach(metric -> meanings.put(metric.group(1), metric.group(2)));
        meanings.forEach(
                (name, meaning) -> page.append("| `%s` | %s |\n".formatted(name, meaning)));
        return page.toString();
    }
}
