// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.controlplane.v1.ClusterIdentity;
import dev.dunlin.controlplane.v1.GetStatusRequest;

/// How plans and questions name a cluster, such as `shop (3f9a1c2e)`. One without an identity is named by where it is.
public final class ClusterLabel {
    private final String text;

    private ClusterLabel(String text) {
        this.text = text;
    }

    /// @param where an address or a directory
    public static ClusterLabel of(ClusterTag cluster, String where) {
        return new ClusterLabel(cluster.isKnown() ? cluster.label() : "at " + where);
    }

    public static ClusterLabel of(ClusterIdentity cluster, Connection connection) {
        return of(tag(cluster), connection.name());
    }

    /// Asks the control plane.
    public static ClusterLabel of(Connection connection) {
        return of(
                connection
                        .call(c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()))
                        .getCluster(),
                connection);
    }

    /// {@return the same identity, without anything that is not plain text}
    public static ClusterTag tag(ClusterIdentity cluster) {
        return new ClusterTag(cluster.getId(), cluster.getName());
    }

    @Override
    public String toString() {
        return text;
    }
}
