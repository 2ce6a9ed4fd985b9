// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Checks the counter of the writes to a slot's preloaded data. That data is compared with what its counter implies.
///
/// One client for each slot reads the counter, and then writes the next number. So the operations of a key do not overlap.
public final class PreloadSteps {
    public static final String WORKLOAD = "preload";

    private PreloadSteps() {}

    /// {@return the reads that show less than an earlier operation did, or more than was written}
    ///
    /// @param surviving the operations that remain after allowed losses, in order of invocation
    public static List<Violation> check(List<Operation> surviving) {
        List<Violation> violations = new ArrayList<>();
        for (List<Operation> ofKey : History.group(surviving, Operation::key).values()) {
            long least = 0;
            long most = 0;
            for (Operation each : ofKey) {
                long number = Long.parseLong(Objects.requireNonNullElse(each.value(), "-1"));
                if (each.write()) {
                    most = Math.max(most, number);
                } else if (number < least || number > most) {
                    violations.add(Violation.of(each, "expected " + least + " to " + most));
                }
                least = each.ok() ? number : least;
            }
        }
        return violations;
    }
}
