// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;

/// What an import needs of its node.
///
/// @param history where [IncomingMigrations] records the migrations to this node
/// @param endOfTurn sends what was logged
record ImportParts(
        NodeLoop loop,
        ChannelFactory<Channel> sockets,
        Settings settings,
        CommandContext context,
        ClusterSide cluster,
        IncomingMigrations receivers,
        MigrationHistory history,
        Runnable endOfTurn) {}
