// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

/// Who starts a plan, why, and how fast it may run.
///
/// @param requestId sent again, it names the same workflow; empty for none
/// @param slotsPerSecondMax the limit at the start; 0 is no limit
public record Order(
        String requestId,
        String reason,
        String caller,
        int slotsPerSecondMax,
        BackoffLimits backoff,
        boolean noWaitWarmUp) {
    /// Journals store it, so it must not change.
    private static final String OWN_CALLER = "the control plane";

    /// {@return an order that the control plane gives itself}
    public static Order own(String requestId, String reason, int slotsPerSecondMax) {
        return new Order(
                requestId, reason, OWN_CALLER, slotsPerSecondMax, BackoffLimits.DEFAULT, false);
    }

    /// {@return whether no user has given it}
    public boolean isOwn() {
        return caller.equals(OWN_CALLER);
    }

    public Order withoutWaitForWarmUp() {
        return new Order(requestId, reason, caller, slotsPerSecondMax, backoff, true);
    }
}
