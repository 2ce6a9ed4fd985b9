// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.log.ReceiptLog;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.records.HeldSlots;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the change feed asks its node.
///
/// Thread: called on the node's loop.
record FeedHost(
        Supplier<@Nullable ClusterMember> cluster,
        NodePolicy policy,
        CommandRunner runner,
        HeldSlots held,
        InstantSource wallClock)
        implements ChangeFeed.Host {
    @Override
    public @Nullable ClusterMember member() {
        return cluster.get();
    }

    @Override
    public boolean mayChange() {
        return policy.mayChangeByItself() && runner.logIsComplete();
    }

    @Override
    public SlotSet heldSlots() {
        return held.current().slots();
    }

    @Override
    public long unixMs() {
        return wallClock.millis();
    }

    @Override
    public ReceiptLog receiptLog() {
        return runner.receiptLog();
    }
}
