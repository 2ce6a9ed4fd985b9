// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.model.ClusterView;

/// How long a script may keep a primary from its clients (`cluster-script-timeout`).
///
/// Pure.
public final class ScriptLimitRules {
    public static final long UNLIMITED = Long.MAX_VALUE;

    private ScriptLimitRules() {}

    /// {@return the limit in milliseconds} There is none unless a replica could take over.
    ///
    /// @param configuredMs 0 for two node timeouts, negative for no limit
    public static long limitMs(ClusterView view, long configuredMs, long nodeTimeoutMs) {
        boolean replaceable =
                ShutdownFailoverRules.isDue(view)
                        && view.myReplicas().stream()
                                .anyMatch(node ->
                                        !node.isDown() && !node.flags().has(NodeFlags.NO_FAILOVER));
        if (configuredMs < 0 || !replaceable) {
            return UNLIMITED;
        }
        return configuredMs == 0 ? 2 * nodeTimeoutMs : Math.max(configuredMs, nodeTimeoutMs);
    }

    /// {@return for how long the loop counts as stalled} The bus gives up the node's role after a stall of one node timeout, so the stall
    /// begins that long before the limit.
    public static long stalledMs(long runningMs, long limitMs, long nodeTimeoutMs) {
        return Math.max(0, runningMs - (limitMs - nodeTimeoutMs));
    }
}
