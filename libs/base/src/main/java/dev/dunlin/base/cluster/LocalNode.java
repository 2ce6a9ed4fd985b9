// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// How a node shows that `clusterctl up` has started it, and would start it again.
public final class LocalNode {
    /// Set in the node's environment. Unlike a directive, it does not stop a Redis.
    public static final String VARIABLE = "DUNLIN_LOCAL_CLUSTER";

    /// The field of INFO, which is 1 or 0.
    public static final String FIELD = "local_cluster";

    private LocalNode() {}
}
