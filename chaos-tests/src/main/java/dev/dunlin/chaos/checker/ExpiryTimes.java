// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that a key lives as long as its TTL says, and no longer. Keys that live while a clock is wrong are not judged.
public final class ExpiryTimes {
    /// Servers count in milliseconds, and read the clock once for many commands.
    private static final long TOLERANCE_NS = 50_000_000;

    /// A node may take this long to notice that its clock was set.
    private static final long CLOCK_DELAY_NS = 2_000_000_000;

    private ExpiryTimes() {}

    /// @param operations what remains of the workload `expiry`
    public static List<Violation> check(List<Operation> operations, List<FaultSpan> faults) {
        List<FaultSpan> jumps =
                faults.stream().filter(fault -> fault.name().startsWith("clock")).toList();
        Map<String, Operation> sets = new HashMap<>();
        List<Violation> violations = new ArrayList<>();
        for (Operation each : operations) {
            Operation set = each.write() ? sets.put(each.key(), each) : sets.get(each.key());
            if (each.write()
                    || set == null
                    || !set.precedes(each)
                    || jumps.stream()
                            .anyMatch(jump ->
                                    jump.overlaps(
                                            set.invokeNs() - CLOCK_DELAY_NS, each.completeNs()))) {
                continue;
            }
            long ttlNs = Long.parseLong(set.argument()) * 1_000_000;
            boolean early =
                    each.result() == null
                            && each.completeNs() < set.invokeNs() + ttlNs - TOLERANCE_NS;
            boolean late =
                    each.result() != null
                            && each.invokeNs() > set.completeNs() + ttlNs + TOLERANCE_NS;
            if (early || late) {
                violations.add(
                        Violation.of(
                                each,
                                "%d ms after it was set with a TTL of %s ms"
                                        .formatted(
                                                (each.invokeNs() - set.invokeNs()) / 1_000_000,
                                                set.argument())));
            }
        }
        return violations;
    }
}
