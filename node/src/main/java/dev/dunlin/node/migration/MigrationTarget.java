// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.UserData;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.replication.primary.AckWaits;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One slot migration to this node. The source's connection is an ordinary client that may write to
/// the migrating slots.
///
/// Thread: owned by the node's loop.
final class MigrationTarget {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationTarget.class);

    private final SlotSet slots;
    private final Client client;
    private final MigrationRecord record;
    private final MigrationTargetRules rules;
    private AckWaits.@Nullable Goal goal;
    private long receivedBytes;
    private boolean getsReceipts;

    MigrationTarget(
            Client client, SlotSet slots, MigrationRecord record, MigrationTargetRules rules) {
        this.client = client;
        this.slots = slots;
        this.record = record;
        this.rules = rules;
    }

    Client client() {
        return client;
    }

    SlotSet slots() {
        return slots;
    }

    MigrationRecord record() {
        return record;
    }

    MigrationTargetRules rules() {
        return rules;
    }

    /// {@return whether the source sends the receipts of the slots}
    boolean getsReceipts() {
        return getsReceipts;
    }

    void expectReceipts() {
        getsReceipts = true;
    }

    /// {@return the goal of the first poll} Distant replicas would never reach a new one within each poll.
    AckWaits.Goal firstGoal(AckWaits.Goal now) {
        if (goal == null) {
            goal = now;
        }
        return goal;
    }

    /// Looks at what has changed without the source.
    ///
    /// @param steadyMs the steady clock at this instant
    /// @param turnMs the steady clock at the start of the loop's turn
    void checkProgress(ClusterView view, long steadyMs, long turnMs) {
        if (client.blocked() == null) {
            // A command that has to wait is retried repeatedly, even if its sender is gone.
            record.heard(Math.max(record.heardMs(), client.lastCommandAtMs()));
        }
        if (client.link().queryBufferBytes() > receivedBytes) {
            // More of a long command has arrived.
            record.heard(turnMs);
        }
        receivedBytes = client.link().queryBufferBytes();
        long silentMs = Math.max(0, turnMs - record.heardMs());
        rules.checkProgress(
                SlotOwner.of(view, slots, record.source()), steadyMs - silentMs, steadyMs);
        progress(turnMs);
    }

    /// Notes the state, and lets the source write to the slots or not.
    void progress(long turnMs) {
        client.copying(rules.keepsCopies() ? slots : SlotSet.EMPTY);
        if (record.update(rules.state().word(), rules.message(), turnMs) && rules.isOver()) {
            LOG.info(
                    "slot import ended name={} slots=\"{}\" source={} state={} reason=\"{}\"",
                    record.name(),
                    record.slots(),
                    record.source(),
                    rules.state().word(),
                    UserData.withoutQuotations(rules.message()));
        }
    }
}
