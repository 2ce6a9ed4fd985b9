// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.Client;
import dev.dunlin.node.replication.LinkState;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes changes of the node's replication role, and of its link to the primary, on to the parts that depend on them.
///
/// Thread: called on the node's loop.
final class RoleListener implements ReplicatedDataSet.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeParts parts;

    RoleListener(NodeParts parts) {
        this.parts = parts;
    }

    @Override
    public void roleChanged(boolean primary) {
        LOG.info("role changed role={}", primary ? "primary" : "replica");
        parts.context.replicaKeys().clear();
        parts.migrator.roleChanged();
        parts.slotMigrator.roleChanged();
        // As after a failover by Sentinel, readers ask again which nodes are replicas.
        List.copyOf(parts.clients.all()).stream()
                .filter(Client::usesReplicaPort)
                .forEach(Client::dismiss);
        if (!primary) {
            if (parts.clustered) {
                parts.primaryPort.update();
                // Clients that wait for keys get MOVED now, and not at the next tick.
                NodeDuties.checkBlocked(parts);
            }
            parts.clients.endWaitsForPrimary(parts.guards::redirect);
        }
    }

    @Override
    public void pauseWrites(boolean paused) {
        parts.guards.pauseWrites(paused ? Long.MAX_VALUE : 0);
        if (!paused) {
            // Not in the middle of a batch of commands.
            parts.loop.submit(parts.held::retry);
        }
    }

    @Override
    public void diverged() {
        parts.incarnation.renew();
    }

    @Override
    public void beforeDataReplaced() {
        parts.incarnation.renew();
        parts.persistence.cancelSave();
        parts.tracking.flushed();
        parts.context.replicaKeys().clear();
    }

    @Override
    public void linkChanged(LinkState state) {
        if (state == LinkState.CONNECTED) {
            var primary =
                    new Client(
                            parts.clients.nextId(),
                            new PrimaryLink(parts.replication),
                            parts.loop.steadyMs(),
                            true);

            parts.dataSet.primary(primary);
        }
        parts.clusterOrders.report();
    }
}
