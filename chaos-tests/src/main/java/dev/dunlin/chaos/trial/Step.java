// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import java.util.function.Function;

/// One thing that operators do, or that happens to them.
///
/// @param name     for `--steps`
/// @param title    for the report
/// @param brief    whether the short trial includes it
/// @param obstacle why it cannot be carried out here; empty when it can
/// @param action   carries it out, waits until the cluster has settled, and returns what it was allowed to cost
record Step(
        String name,
        String title,
        boolean brief,
        Function<Trial, String> obstacle,
        Function<Trial, GapLimit> action) {
    /// {@return a step that needs nothing but Kubernetes}
    static Step possible(
            String name, String title, boolean brief, Function<Trial, GapLimit> action) {
        return new Step(name, title, brief, _ -> "", action);
    }
}
