// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

/// The cluster did not recover from a fault in time. This is a liveness problem of the server, not an error of the harness.
public final class NotHealedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotHealedException(String problem) {
        super(problem);
    }
}
