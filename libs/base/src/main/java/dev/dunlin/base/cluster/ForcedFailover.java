// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// The words by which a replica without data refuses CLUSTER FAILOVER FORCE or TAKEOVER, and by which the control plane insists.
public final class ForcedFailover {
    /// The beginning of the refusal. Control planes of other releases recognize it, so it must not change.
    public static final String NO_DATA_SET = "ERR This replica has no complete data set";

    public static final String ACCEPT_LOSS = "ACCEPT-LOSS";

    private ForcedFailover() {}
}
