// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.client.ClientRegistry;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.lossless.Incarnation;
import dev.dunlin.node.migration.KeyMigrator;
import dev.dunlin.node.migration.SlotMigrator;
import dev.dunlin.node.persistence.DumpSaver;
import dev.dunlin.node.relay.PrimaryPort;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.tracking.Tracking;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes changes of the node's replication role, and of its link to the primary, on to the parts that depend on them.
///
/// Thread: called on the node's loop.
record RoleListener(
        NodeLoop loop,
        CommandContext context,
        ClientRegistry clients,
        NodeGuards guards,
        Runnable retryHeld,
        KeyMigrator migrator,
        SlotMigrator slotMigrator,
        PrimaryPort primaryPort,
        Incarnation incarnation,
        DumpSaver persistence,
        Tracking tracking,
        Replication replication,
        ReplicatedDataSet dataSet,
        ClusterOrders clusterOrders,
        Runnable checkBlocked,
        boolean clustered)
        implements ReplicatedDataSet.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    @Override
    public void roleChanged(boolean primary) {
        LOG.info("role changed role={}", primary ? "primary" : "replica");
        context.replicaKeys().clear();
        migrator.roleChanged();
        slotMigrator.roleChanged();
        // As after a failover by Sentinel, clients ask again which node has which role.
        List.copyOf(clients.all()).stream()
                .filter(client -> client.usesReplicaPort() || client.usesStandalonePort())
                .forEach(Client::dismiss);
        if (!primary) {
            if (clustered) {
                primaryPort.update();
                // Clients that wait for keys get MOVED now, and not at the next tick.
                checkBlocked.run();
            }
            clients.endWaitsForPrimary(guards::redirect);
        }
    }

    @Override
    public void pauseWrites(boolean paused) {
        guards.pauseWrites(paused ? Long.MAX_VALUE : 0);
        if (!paused) {
            // Not in the middle of a batch of commands.
            loop.submit(retryHeld);
        }
    }

    @Override
    public void diverged() {
        incarnation.renew();
    }

    @Override
    public void beforeDataReplaced() {
        incarnation.renew();
        persistence.cancelSave();
        tracking.flushed();
        context.replicaKeys().clear();
    }

    @Override
    public void linkChanged(LinkState state) {
        if (state == LinkState.CONNECTED) {
            var primary =
                    new Client(
                            clients.nextId(), new PrimaryLink(replication), loop.steadyMs(), true);

            dataSet.primary(primary);
        }
        clusterOrders.report();
    }
}
