// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.lossless.InSyncMember;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What slot migrations need to know of the cluster, and ask it.
///
/// @param membership this node in its cluster, or null before it has joined
/// @param inSync this node's part in lossless mode
/// @param feed logs when slots change their owner
/// @param mayChange whether this node is a primary whose log may grow now
/// @param takesWrites whether the disk and the replicas have room for more writes
public record ClusterSide(
        Supplier<@Nullable ClusterMember> membership,
        Supplier<InSyncMember> inSync,
        ChangeFeed feed,
        BooleanSupplier mayChange,
        BooleanSupplier takesWrites) {
    private ClusterMember member() {
        return Objects.requireNonNull(membership.get(), "only members of a cluster move slots");
    }

    boolean hasJoined() {
        return membership.get() != null;
    }

    ClusterView view() {
        return member().view();
    }

    /// {@return whether this shard is lossless or may be, so that only its record can move slots}
    boolean hasRecord() {
        return view().inSync().record() != null;
    }

    /// {@return the cluster, or null while this node may not change its data set by itself}
    @Nullable ClusterView viewOfPrimary() {
        return hasJoined() && view().isPrimary() && mayChange.getAsBoolean() ? view() : null;
    }

    /// {@return whether no replica can have been elected in this node's place yet: it has its lease, and has not paused for a failover}
    boolean isUndisputed() {
        return viewOfPrimary() != null && member().mayServe();
    }

    /// {@return milliseconds of a clock that never goes back}
    long steadyMs() {
        return member().bus().clock().nowMs();
    }

    CommandResult execute(ClusterCommand command) {
        return member().execute(command);
    }
}
