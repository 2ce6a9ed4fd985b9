// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import java.util.List;

/// One request of the application, from when it is due to its last reply.
///
/// Thread: the generator's.
final class Call {
    final List<Step> steps;
    final long id;
    final int user;
    final long dueNanos;

    /// The step that is waiting or under way.
    int step;

    Call(List<Step> steps, long id, int user, long dueNanos) {
        this.steps = steps;
        this.id = id;
        this.user = user;
        this.dueNanos = dueNanos;
    }
}
