// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.List;

/// The rules of lossless mode. Unlike [LossRules], they allow no loss.
public final class StrictRules {
    private StrictRules() {}

    /// {@return the operations whose journal entry was acknowledged and is gone}
    public static List<Violation> losses(Journals journals) {
        return journals.lost().stream()
                // The cause may be a fault that came long after the operation.
                .map(lost -> new Violation(Operation.OPEN, lost.describe() + " (lost)"))
                .toList();
    }

    /// {@return the operations that must be linearizable}
    ///
    /// An acknowledged operation counts with its result, whatever became of its journal entry. A write without a result may or may not
    /// have taken effect. Reads on replicas have no journal entry, and are left out.
    public static List<Operation> operations(History history) {
        return history.operations().stream()
                .filter(each -> each.kind() != Event.Kind.FAIL && each.position() != Event.NO_ENTRY)
                .filter(each -> each.ok() || each.write())
                .map(each -> each.ok() ? each : each.unknown())
                .toList();
    }
}
