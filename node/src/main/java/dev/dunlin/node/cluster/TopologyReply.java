// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.resp.ConstantReply;
import dev.dunlin.node.resp.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// The latest reply to one of CLUSTER SLOTS, SHARDS and NODES, because all clients ask at once after a failover or a restart.
///
/// It is used again only for the very same view, which is immutable, so it is never stale.
///
/// Thread: owned by the node's loop.
public final class TopologyReply {
    /// A pure function of [ClusterReplies].
    @FunctionalInterface
    public interface Encoder {
        void write(ClusterView view, EndpointType endpoints, ClientPorts ports, ReplyWriter reply);
    }

    private record Latest(
            ClusterView view, EndpointType endpoints, ClientPorts ports, ConstantReply reply) {}

    private final Encoder encoder;
    private @Nullable Latest latest;

    public TopologyReply(Encoder encoder) {
        this.encoder = encoder;
    }

    @SuppressWarnings("ReferenceEquality") // Comparing two views costs as much as encoding one.
    public void write(
            ClusterView view, EndpointType endpoints, ClientPorts ports, ReplyWriter reply) {
        Latest known = latest;
        if (known == null
                || known.view != view
                || known.endpoints != endpoints
                || !known.ports.equals(ports)) {
            var encoded = new ConstantReply(to -> encoder.write(view, endpoints, ports, to));
            known = new Latest(view, endpoints, ports, encoded);
            latest = known;
        }
        known.reply.write(reply);
    }
}
