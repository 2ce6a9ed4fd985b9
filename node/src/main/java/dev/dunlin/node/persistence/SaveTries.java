// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

/// Decides whether a save that has failed is retried at once.
///
/// A failed save makes the node refuse writes. That is right when its disk fails, but not when clients take all memory for a moment:
/// then the largest of them goes, and the save has another try.
final class SaveTries {
    private static final int MAX = 3;

    private int failures;

    /// A save has ended. {@return whether it is retried}
    boolean again(boolean lackedMemory) {
        failures = lackedMemory ? failures + 1 : 0;
        if (failures < MAX) {
            return lackedMemory;
        }
        failures = 0;
        return false;
    }
}
