// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.run.FollowerState;
import dev.dunlin.base.http.HttpPages;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What a follower's HTTP port says.
///
/// Thread: any.
record FollowerPages(
        ServiceReport.Service service, Supplier<FollowerState> health, List<Reporter> reporters)
        implements HttpPages.Source {
    @Override
    public Optional<String> whyNotLive() {
        return health.get().live() && reporters.stream().allMatch(Reporter::isRunning)
                ? Optional.empty()
                : Optional.of("a thread of the follower hangs or has ended");
    }

    @Override
    public Optional<String> whyNotReady() {
        return Optional.of(health.get()).filter(now -> !now.isReady()).map(FollowerState::detail);
    }

    @Override
    public byte[] metrics() {
        FollowerState now = health.get();
        var page = new StringBuilder();
        family(page, "ready", "Whether /ready answers with 200.").accept("", now.isReady() ? 1 : 0);
        var states = family(page, "state", "1 for the state of the follower.");
        Stream.of(ServiceReport.State.values())
                .filter(ServiceReport.State::isRunning)
                .forEach(state ->
                        states.accept(label("state", state.word()), state == now.state() ? 1 : 0));
        var problems = family(page, "problems", "Lasting problems.");
        for (Problem.Kind kind : Problem.Kind.values()) {
            problems.accept(
                    label("kind", kind.word()),
                    now.problems().stream().filter(each -> each.kind() == kind).count());
        }
        family(page, "errors_total", "Failed attempts, including those that have passed.")
                .accept("", now.errors());
        family(page, "position_timestamp_seconds", "Up to when this process has copied all writes.")
                .accept("", now.untilMs() / 1000);
        var delivered =
                family(page, "report_delivered", "Whether a node has taken the last report.");
        reporters.forEach(
                each -> delivered.accept(label("side", each.name()), each.isDelivered() ? 1 : 0));
        var expiry =
                family(
                        page,
                        "certificate_expiry_timestamp_seconds",
                        "When the client certificate in use expires.");
        for (Reporter each : reporters) {
            each.certificateExpiry()
                    .ifPresent(time ->
                            expiry.accept(label("side", each.name()), time.getEpochSecond()));
        }
        return page.toString().getBytes(UTF_8);
    }

    /// Begins a metric. {@return what adds a series, from its further label and its value}
    private ObjLongConsumer<String> family(StringBuilder page, String suffix, String help) {
        String name = "dunlin_follower_" + suffix;
        page.append("# HELP " + name + " " + help + "\n");
        page.append("# TYPE " + name + (name.endsWith("_total") ? " counter\n" : " gauge\n"));
        return (label, value) ->
                page.append(
                        name
                                + "{follower=\""
                                + service.word()
                                + "\""
                                + label
                                + "} "
                                + value
                                + "\n");
    }

    /// All values are constants, so none needs escaping.
    private static String label(String name, String value) {
        return "," + name + "=\"" + value + "\"";
    }
}
