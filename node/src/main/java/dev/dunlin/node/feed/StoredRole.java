// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.feed;

import dev.dunlin.base.cluster.RoleRecord;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.store.keyspace.FeedData;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the cluster's role in nodes.conf current, makes it count for the node's data, and gives a member of a pair its safe settings (ADR 71).
///
/// Thread: owned by the node's loop. A change waits for the bus, which writes the file.
final class StoredRole {
    private final Supplier<@Nullable ClusterMember> cluster;
    private final FeedData data;
    private final Settings settings;
    private RoleRecord seen = RoleRecord.NONE;
    private int settingsSeen = -1;
    private boolean required;

    StoredRole(Supplier<@Nullable ClusterMember> cluster, FeedData data, Settings settings) {
        this.cluster = cluster;
        this.data = data;
        this.settings = settings;
    }

    /// {@return the role that the bus has now} Each write asks, so that none passes between the node's start and its first tick.
    @SuppressWarnings("ReferenceEquality") // A record is immutable, and each change is a new one.
    ClusterRole refresh() {
        ClusterMember member = cluster.get();
        RoleRecord now = member == null ? RoleRecord.NONE : member.view().role();
        if (now != seen) {
            seen = now;
            data.clusterRole(ClusterRole.of(now));
            implySettings();
        } else if (settingsSeen != settings.changes()) {
            implySettings();
        }
        return data.clusterRole();
    }

    private void implySettings() {
        boolean paired = data.clusterRole().pairing().role() != Pairing.Role.NONE;
        settings.imply(Directives.STANDBY_REQUIRE_ROLE, paired);
        settings.imply(Directives.STANDBY_REMOTE_DEMOTION, !paired);
        required = settings.get(Directives.STANDBY_REQUIRE_ROLE);
        settingsSeen = settings.changes();
    }

    /// {@return `standby-require-role`}
    boolean isRequired() {
        var _ = refresh();
        return required;
    }

    /// A command is about to change the role of this node's shard.
    void change(Pairing next) {
        store(refresh().after(data.state().pairing(), next));
    }

    /// Learns the role from the shard's data, which 1.3.0 may have changed. Called at each tick.
    void tick() {
        ClusterMember member = cluster.get();
        Pairing shard = data.state().pairing();
        ClusterRole role = refresh();
        // A replica cannot tell whether a demotion has been undone already.
        if (member != null && (shard.role() != Pairing.Role.DEMOTED || member.isPrimary())) {
            store(role.seeing(shard));
        }
    }

    /// A shard without slots is left out of changes, so its role says nothing about the cluster.
    private void store(ClusterRole next) {
        ClusterMember member = cluster.get();
        if (member != null
                && !next.equals(data.clusterRole())
                && member.view().identity() != null
                && !member.view().myShardSlots().isEmpty()) {
            // The bus logs a timeout, and still makes the change when its disk answers.
            var _ = member.execute(new ClusterCommand.MergeRole(next.record()));
            var _ = refresh();
        }
    }
}
