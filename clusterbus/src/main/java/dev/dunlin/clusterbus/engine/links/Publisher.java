// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.links;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.state.ClusterTable;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.LightPublish;
import dev.dunlin.clusterbus.wire.Publish;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.clusterbus.wire.PublishShard;

/// Sends published messages to all nodes, or to those of our shard. Receivers never forward them.
public final class Publisher {
    private final Core core;
    private final HeaderComposer headers;

    public Publisher(Core core, HeaderComposer headers) {
        this.core = core;
        this.headers = headers;
    }

    public void publish(boolean sharded, PublishBody body) {
        BusHeader header = headers.header();
        BusMessage headed = sharded ? new PublishShard(header, body) : new Publish(header, body);
        BusMessage light = new LightPublish(sharded, body);
        for (Node node : core.table.nodes()) {
            if (node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)
                    || (sharded && !ClusterTable.sameShard(node, core.myself()))) {
                continue;
            }
            core.outbox.send(
                    node.links.outbound, node.has(NodeFlags.LIGHT_PUBLISH) ? light : headed);
        }
    }
}
