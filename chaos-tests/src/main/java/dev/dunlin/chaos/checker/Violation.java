// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Operation;

/// A broken promise, in one line.
///
/// @param atNs a time of the history by which the cause had happened
public record Violation(long atNs, String text) {
    static Violation of(Operation operation, String remark) {
        return new Violation(
                operation.ok() ? operation.completeNs() : Operation.OPEN,
                operation.describe() + " (" + remark + ")");
    }
}
