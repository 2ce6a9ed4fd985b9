// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.feed.ChangeFeed;
import org.jspecify.annotations.Nullable;

/// What the change feed asks its node.
///
/// Thread: called on the node's loop.
record FeedHost(NodeParts parts) implements ChangeFeed.Host {
    @Override
    public @Nullable ClusterMember member() {
        return parts.membership.member();
    }

    @Override
    public boolean mayChange() {
        return parts.policy.mayChangeByItself() && parts.runner.logIsComplete();
    }

    @Override
    public SlotSet heldSlots() {
        return parts.heldSlots.current().slots();
    }

    @Override
    public long unixMs() {
        return parts.wallClock.millis();
    }
}
