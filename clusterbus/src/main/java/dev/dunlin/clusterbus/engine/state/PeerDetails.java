// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.model.AnnouncedSize;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.wire.ext.HistoryExt;
import org.jspecify.annotations.Nullable;

/// What the extensions of its heartbeats say about one node; see `GossipRules`. For this node, what it announces.
public final class PeerDetails {
    public @Nullable String humanNodename;

    /// What a Redis 8 node has announced last; never saved.
    public @Nullable InternalSecret internalSecret;

    /// What its last heartbeat said about that offset; null unless it is a Dunlin replica of our
    /// shard.
    public @Nullable HistoryExt history;

    /// What its last heartbeat said about its log. Both parts are from that one message. It is not stored.
    public @Nullable CommittedLog log;

    /// What its last heartbeat said about its zone and machine. It is not stored.
    public Location location = Location.UNKNOWN;

    /// What its last heartbeat said about its further ports. It is not stored.
    public ClientEndpoints endpoints = ClientEndpoints.NONE;

    /// What its last heartbeat said about its stored configuration, and when. They are not stored.
    public @Nullable ConfigurationStamp configuration;

    public long announcedMs;

    /// Whether its last heartbeat showed that it can draw and keep the cluster's id. It is not stored.
    public boolean announcesIdentity;

    /// It stays when the node no longer serves, for a recovery. It is not stored.
    public @Nullable AnnouncedSize size;

    public void name(@Nullable String name) {
        humanNodename = name;
    }

    /// Only for this node.
    public void configured(EngineConfig config) {
        location = config.location();
        endpoints = config.endpoints();
    }

    /// Only for this node.
    public void stored(@Nullable ConfigurationStamp stamp) {
        configuration = stamp;
    }

    public boolean replicates() {
        return history != null && history.linkUp();
    }
}
