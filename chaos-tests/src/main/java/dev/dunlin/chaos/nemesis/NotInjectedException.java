// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

/// The state of the cluster does not allow a fault now. Nothing was changed, and the run goes on.
final class NotInjectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotInjectedException(String reason) {
        super(reason);
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new NotInjectedException(otherwise);
        }
    }
}
