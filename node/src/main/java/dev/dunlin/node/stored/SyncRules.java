// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides from the heartbeats of other nodes whether this node's stored configuration is current, and which node to ask for a newer one.
///
/// Thread: one owner.
public final class SyncRules {
    /// What is known about this node's version.
    public enum State {
        /// The node has not joined its cluster yet.
        STARTING,
        /// The node has started or was frozen, and has not heard from enough members since.
        UNCONFIRMED,
        /// A member has a change that this node lacks.
        BEHIND,
        CURRENT
    }

    /// The members that have a change which this node lacks.
    private final List<NodeView> ahead = new ArrayList<>();

    /// What this node had when it was in no cluster. That may be the configuration of a cluster that it has left.
    private @Nullable ConfigurationStamp foreign;

    private boolean wasBlank;
    private boolean confirmedOnce;

    /// The end of the last freeze after which the version was confirmed.
    private long confirmedFreezeMs;

    private int attempts;

    /// @param frozenUntilMs when the node last resumed after a freeze, or 0
    State observe(
            ClusterView view, ConfigurationStamp own, long frozenUntilMs, long nodeTimeoutMs) {
        noteForeign(view, own);
        ahead.clear();
        int others = 0;
        int heard = 0;
        int awaited = 0;
        for (NodeView node : view.nodes().values()) {
            if (node.flags().isMyself() || node.flags().isHandshake()) {
                continue;
            }
            others++;
            if (node.announcedMs() > frozenUntilMs) {
                heard++;
            } else if (!node.isDown()) {
                awaited++;
            }
            // A member that stays down must not stop this node, whatever it has announced.
            ConfigurationStamp theirs = node.configuration();
            if (theirs != null
                    && (!node.isDown() || view.asOfMs() - node.announcedMs() < nodeTimeoutMs)) {
                compare(node, theirs, own);
            }
        }
        if (!confirmedOnce) {
            // A change reaches at least half of the members before it succeeds.
            boolean enough = others == 0 || (heard > 0 && 2 * (heard + 1) > others);
            confirmedOnce = enough || (awaited == 0 && view.health().ok());
        }
        if (heard > 0 || awaited == 0) {
            confirmedFreezeMs = frozenUntilMs;
        }
        if (!ahead.isEmpty()) {
            return State.BEHIND;
        }
        return confirmedOnce && confirmedFreezeMs == frozenUntilMs
                ? State.CURRENT
                : State.UNCONFIRMED;
    }

    private void noteForeign(ClusterView view, ConfigurationStamp own) {
        boolean hasSlots = !view.me().slots().isEmpty();
        boolean blank = view.nodes().size() == 1 && !hasSlots;
        if (blank && !wasBlank && own.version() > 0) {
            foreign = own;
        } else if (hasSlots || !own.equals(foreign)) {
            foreign = null;
        }
        wasBlank = blank;
    }

    private void compare(NodeView node, ConfigurationStamp theirs, ConfigurationStamp own) {
        if (theirs.equals(own)) {
            foreign = null;
        } else if (foreign == null ? own.lacks(theirs) : speaksForCluster(node, theirs.version())) {
            ahead.add(node);
        }
    }

    private static boolean speaksForCluster(NodeView node, long version) {
        return version > 0 || !node.slots().isEmpty();
    }

    /// {@return what to announce} The configuration of another cluster must not spread in this one.
    ConfigurationStamp announced(ConfigurationStamp own) {
        return foreign == null ? own : ConfigurationStamp.EMPTY;
    }

    /// {@return the member to ask now, or null} Each call names another one, if there are several.
    @Nullable NodeView nextSource() {
        return ahead.isEmpty() ? null : ahead.get(Math.floorMod(attempts++, ahead.size()));
    }

    /// {@return what this node must have, now that it knows the configuration of `source`}
    StoredConfiguration choose(
            StoredConfiguration own, StoredConfiguration theirs, NodeView source) {
        if (foreign != null) {
            return speaksForCluster(source, theirs.version()) ? theirs : own;
        }
        if (theirs.version() == own.version() && !theirs.equals(own)) {
            return own.mergedWith(theirs);
        }
        return theirs.version() > own.version() ? theirs : own;
    }
}
