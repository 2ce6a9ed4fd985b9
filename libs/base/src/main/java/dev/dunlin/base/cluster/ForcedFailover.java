// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// The argument by which the control plane insists when a replica without data refuses CLUSTER FAILOVER FORCE or TAKEOVER.
public final class ForcedFailover {
    public static final String ACCEPT_LOSS = "ACCEPT-LOSS";

    private ForcedFailover() {}
}
