// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/// A page of metrics as Prometheus gets it.
record Scrape(String text) {
    /// {@return the first page on which a series has this value}
    static Scrape with(int port, String series, double value) {
        Scrape[] last = {new Scrape("")};
        Await.until(
                "the page that was expected",
                Await.TIMEOUT_MS,
                () -> {
                    last[0] = of(port);
                    return last[0].value(series) == value;
                },
                () -> "the last page was:\n" + last[0].text);
        return last[0];
    }

    private static Scrape of(int port) {
        try {
            var connection =
                    URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
            try (var in = connection.getInputStream()) {
                assertThat(connection.getContentType()).startsWith("text/plain; version=0.0.4");
                return new Scrape(new String(in.readAllBytes(), UTF_8));
            }
        } catch (IOException notYet) {
            return new Scrape("# " + notYet);
        }
    }

    /// {@return the value of a name with its labels, NaN when there is none}
    double value(String series) {
        return text.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElse(Double.NaN);
    }

    List<String> names() {
        return text.lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("[ {]", 2)[0])
                .distinct()
                .toList();
    }
}
