// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;

/// The state of the change feed, and the position of a standby (ADR 63). Both belong to the data set, like [MigratingSlots]. FLUSHALL keeps them.
///
/// Thread: owned by the node's loop. Any thread may call [#refusesWrites].
public final class FeedData {
    private final boolean inCluster;
    private FeedState state = FeedState.OFF;
    private StandbyPosition position = StandbyPosition.NONE;
    private ClusterRole clusterRole = ClusterRole.NONE;
    private boolean on;
    private SlotSet incomplete = SlotSet.EMPTY;
    private volatile boolean refusesWrites;
    private Runnable onRefusal = () -> {};

    /// @param inCluster a single server has no feed, also if it loads the file of a standby. No command could make it writable again
    FeedData(boolean inCluster) {
        this.inCluster = inCluster;
    }

    /// Sets what is called when a feed that is on begins to refuse writes. A command or a load may be running then.
    public void onRefusal(Runnable listener) {
        onRefusal = listener;
    }

    public FeedState state() {
        return state;
    }

    public void state(FeedState next) {
        boolean wasActive = on && !refusesWrites;
        state = next;
        on = next.isOn();
        refusesWrites = clusterRole.enforcedOn(next.pairing()).refusesWrites();
        position(on ? position : StandbyPosition.NONE);
        if (wasActive && refusesWrites) {
            onRefusal.run();
        }
    }

    /// Sets the role that the node has in nodes.conf. Unlike the state, it stays when the data set is replaced.
    public void clusterRole(ClusterRole next) {
        clusterRole = next;
        state(state);
    }

    public ClusterRole clusterRole() {
        return clusterRole;
    }

    public boolean isOn() {
        return on;
    }

    /// {@return whether the cluster is a standby, or was demoted}
    public boolean refusesWrites() {
        return refusesWrites;
    }

    public StandbyPosition position() {
        return position;
    }

    public void position(StandbyPosition next) {
        position = next;
        incomplete =
                state.pairing().role() == Pairing.Role.STANDBY
                        ? next.incomplete(state.owned())
                        : SlotSet.EMPTY;
    }

    /// {@return the slots of a standby that lack keys of the source}
    public SlotSet incomplete() {
        return incomplete;
    }

    /// Takes over a mark of the log, or a field of a file. Other names are ignored.
    ///
    /// @throws IllegalArgumentException if the text is damaged. A standby must not become writable for that reason
    public void read(String name, String text) {
        if (!inCluster) {
            return;
        }
        switch (name) {
            case FeedMarks.STATE -> state(FeedState.parse(text));
            case FeedMarks.POSITION -> position(StandbyPosition.parse(text));
            default -> {}
        }
    }
}
