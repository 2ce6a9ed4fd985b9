// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import dev.dunlin.base.cluster.UserCounters;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Map;
import java.util.function.Function;

/// The metrics of the users in `metrics-users`. The operator lists them, because the page needs no password, and so that all nodes
/// have the same, bounded set of series.
///
/// Thread: stateless.
final class UserMetrics {
    private UserMetrics() {}

    // spotless:off
    static void write(Metrics page, Map<String, UserCounters> users) {
        if (users.isEmpty()) {
            return;
        }
        page.counters("dunlin_user_commands_total", by(users, UserCounters::commands), "Commands of each user in metrics-users, including those of its scripts.");
        page.counters("dunlin_user_execution_seconds_total", by(users, user -> user.microseconds() / 1e6), "Time in which the node ran the user's commands.");
        page.counters("dunlin_user_input_bytes_total", by(users, UserCounters::bytesIn), "Bytes from the user's clients.");
        page.counters("dunlin_user_output_bytes_total", by(users, UserCounters::bytesOut), "Bytes to the user's clients.");
        page.counters("dunlin_user_denials_total", by(users, UserCounters::denials), "Commands that the user's rules did not allow.");
    }
    // spotless:on

    private static Map<Labels, Number> by(
            Map<String, UserCounters> users, Function<UserCounters, Number> value) {
        return Metrics.by(
                "user", users.entrySet(), Map.Entry::getKey, user -> value.apply(user.getValue()));
    }
}
