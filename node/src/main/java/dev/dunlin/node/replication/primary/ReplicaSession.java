// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.node.replication.sync.ReplicaOptions;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/// A client connection that acts as a replica: its REPLCONF options, and its feed once it has sent PSYNC or SYNC. The server
/// creates one per connection, at the first of these commands.
///
/// Thread: the node's loop.
public final class ReplicaSession {
    private final Channel channel;
    private final ReplicaOptions options = new ReplicaOptions();
    private @Nullable PrimaryFeed feed;

    /// @param channel must belong to the node's loop
    public ReplicaSession(Channel channel) {
        this.channel = channel;
    }

    /// {@return whether it is attached as a replica: then it may run no data commands}
    public boolean attached() {
        return feed != null;
    }

    /// {@return its feed, or null before PSYNC}
    public @Nullable PrimaryFeed feed() {
        return feed;
    }

    /// The replica has named the node that it expects, as only a node of the cluster does.
    public void joinsCluster() {
        options.joinsCluster();
    }

    Channel channel() {
        return channel;
    }

    ReplicaOptions options() {
        return options;
    }

    void attach(PrimaryFeed started) {
        feed = started;
    }
}
