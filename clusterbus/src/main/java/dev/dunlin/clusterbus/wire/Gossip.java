// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import dev.dunlin.clusterbus.wire.ext.PingExtension;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body that PING, PONG and MEET share. Extensions of unknown types are dropped while decoding.
public record Gossip(List<GossipEntry> entries, List<PingExtension> extensions) {
    /// A body without content.
    public static final Gossip EMPTY = new Gossip(List.of(), List.of());

    public Gossip {
        entries = List.copyOf(entries);
        extensions = List.copyOf(extensions);
    }

    /// {@return whether the sender says that `receiver` has failed, in which case its answer does not confirm the receiver's lease}
    public boolean holdsFailed(NodeId receiver) {
        for (GossipEntry entry : entries) {
            if (entry.node().equals(receiver)) {
                return entry.flags().isFailed();
            }
        }
        return false;
    }

    /// {@return the sender's cluster, if it is a Dunlin node that has not completed both handshakes with us}
    public @Nullable ClusterSummaryExt summary() {
        return !extensions.isEmpty() && extensions.getLast() instanceof ClusterSummaryExt summary
                ? summary
                : null;
    }
}
