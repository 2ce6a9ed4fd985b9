// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import dev.dunlin.node.resp.RespError;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The facts that the decisions of [NodeGuards] depend on.
///
/// Thread: called on the node's loop, for each command, so it must cost next to nothing.
interface NodeState {
    boolean isReplica();

    /// {@return whether the cluster refuses writes, because it is a standby or was demoted}
    boolean isStandby();

    /// {@return whether the shard refuses writes, because it does not know whether its cluster is the active one}
    boolean awaitsRole();

    /// {@return the primary to which this node may send clients; empty on a primary, and in a cluster, which has its own redirections}
    Optional<PrimaryAddress> primary();

    /// {@return whether this node has given up its role in a FAILOVER, and its new primary has not taken it yet}
    boolean isHandingOver();

    /// {@return whether enough replicas follow closely enough to take writes (`min-replicas-to-write`)}
    boolean enoughReplicas();

    /// {@return whether the data is not stale: false on a replica that has lost its primary}
    boolean isDataCurrent();

    /// {@return whether the node has started without data because its files are damaged, and has had no full sync yet}
    boolean awaitsRepair();

    /// {@return whether a data set is being loaded}
    boolean isLoading();

    /// {@return the error for writes if they could not be kept on disk now, or null}
    @Nullable RespError writeError();

    /// {@return whether writes must wait, because too much written data is still in memory, on its
    /// way to the disk or to replicas}
    boolean holdsWrites();

    /// {@return whether commands that can cause messages must wait, because too many messages wait for a commit or the disk}
    boolean holdsPublishers();

    /// Evicts keys when more memory is in use than `maxmemory` allows.
    ///
    /// @return false when no room can be made
    boolean makeRoom();

    /// {@return whether the client is the source of a slot migration that has failed because this node is full}
    boolean wasRefusedForMemory(Client client);

    /// {@return whether a key that the command names is on its way to another node}
    boolean touchesKeysUnderWay(Client client, Command command, Args args);

    /// {@return whether a command uses a key that another node may be serving already} Unlike [#touchesKeysUnderWay], this leaves out the
    /// writes that wait only so that a copy can catch up.
    boolean touchesLeavingKeys(Client client, Command command, Args args);

    /// {@return this node's part in lossless mode}
    InSyncMember inSync();
}
