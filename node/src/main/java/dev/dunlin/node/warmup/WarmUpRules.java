// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

/// Decides whether a warm-up continues after its usual time (ADR 86).
public final class WarmUpRules {
    /// Each of the [UsualRequests] has then run often enough to be compiled.
    static final int ROUNDS = 1000;

    static final long MS_MAX = 30_000;

    /// What a real node is doing. In a process with several nodes, the first of these that any has counts.
    public enum Role {
        PRIMARY,
        LOADING,
        REPLICA
    }

    enum Next {
        ROUND,
        WAIT,
        END
    }

    private WarmUpRules() {}

    /// @param elapsedMs since the warm-up began
    static Next next(Role role, int rounds, long elapsedMs) {
        if (rounds >= ROUNDS || elapsedMs >= MS_MAX) {
            return Next.END;
        }
        return switch (role) {
            // Its clients need the CPU.
            case PRIMARY -> Next.END;
            // The load must not take longer.
            case LOADING -> Next.WAIT;
            case REPLICA -> Next.ROUND;
        };
    }
}
