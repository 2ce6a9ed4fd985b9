// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Asks a replica to take over: it sends CLUSTER FAILOVER, as an operator would.
///
/// Thread: the node's loop.
public final class FailoverRequest {
    private static final int TIMEOUT_MS = 1000;

    private FailoverRequest() {}

    /// @param credentials the arguments of AUTH; empty when none are needed
    /// @param onAnswer called once, on the loop, with null when the replica takes over, or else with the reason why it does not
    public static void send(
            NodeLoop loop,
            ChannelFactory<Channel> sockets,
            NodeView replica,
            List<String> credentials,
            Consumer<@Nullable String> onAnswer) {
        new PeerCall(
                        replica.id(),
                        credentials,
                        List.of("CLUSTER", "FAILOVER"),
                        TIMEOUT_MS,
                        _ -> onAnswer.accept(null),
                        onAnswer)
                .send(loop, sockets, replica.address().ip(), replica.address().port());
    }
}
