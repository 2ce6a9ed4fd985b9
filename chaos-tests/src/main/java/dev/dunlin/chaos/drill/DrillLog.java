// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/// What was seen in one drill, beside its history. [DrillRules] judges it.
///
/// Thread: the runner's.
final class DrillLog {
    /// One run of `check` by the operator.
    ///
    /// @param failing how long clients had failed when it began; zero if they were served before it ended
    record Check(Duration failing, Advice advice) {}

    /// Whether `check` found the cluster healthy before the disaster.
    boolean healthyBefore;

    /// When the disaster began, in the time of the history.
    long disasterNs;

    /// The moment since which all slots were served again.
    OptionalLong servedNs = OptionalLong.empty();

    final List<Check> checks = new ArrayList<>();

    /// The advised commands that were run, each with its result.
    final List<String> commands = new ArrayList<>();

    /// The hash tags whose key from before the disaster was not there after the recovery.
    final Set<String> missingTags = new TreeSet<>();

    /// The replies of returned nodes that had a value from before the recovery.
    final Set<String> oldReplies = new TreeSet<>();

    /// The returned nodes that have neither rejoined nor learned of their loss.
    final Set<String> undecidedNodes = new TreeSet<>();
}
