// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import org.jspecify.annotations.Nullable;

/// A node that has answered, and how far its view of the cluster can be trusted.
///
/// @param identity its own or, for a node of Redis or of an early release, that of its peers; null if none has one
/// @param isolated whether it lists peers, and none of them answers
public record Candidate(
        ServerView view, Standing standing, @Nullable ClusterIdentity identity, boolean isolated) {
    /// The best comes first.
    public enum Standing {
        /// Its peers list it, or none of them answers, or a recovery has left only this node.
        MEMBER,
        /// It runs without cluster mode.
        SINGLE_SERVER,
        /// It has slots, and knows no other node.
        ALONE,
        /// Most of the peers that answer do not list it. Its view is from before its removal.
        REMOVED,
        /// It has neither slots nor peers, as a new, wiped or reset node.
        BLANK,
        /// Its view is from before the recovery that declared it lost.
        DECLARED_LOST
    }

    public HostPort address() {
        return view.address();
    }

    /// {@return the id of its cluster; empty if that has none}
    public String clusterId() {
        return identity == null ? "" : identity.id();
    }

    /// {@return whether its view is a present one of a cluster or of a single server}
    public boolean isCurrent() {
        return standing.compareTo(Standing.ALONE) <= 0;
    }

    /// {@return whether no other address can lead to a better node}
    public boolean endsSearch() {
        return standing.compareTo(Standing.SINGLE_SERVER) <= 0;
    }
}
