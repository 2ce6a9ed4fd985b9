// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.slots;

import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;

/// Changes our configEpoch without an election: by a bump, or because another primary has the same
/// one.
public final class Epochs {
    private final Core core;
    private final WriteLease lease;
    private final Heartbeats heartbeats;

    /// Since when a primary with a smaller id has claimed slots of ours under our epoch, 0 when
    /// none does.
    private long conflictSinceMs;

    public Epochs(Core core, WriteLease lease, Heartbeats heartbeats) {
        this.core = core;
        this.lease = lease;
        this.heartbeats = heartbeats;
    }

    /// Takes a new configEpoch without asking anyone, unless ours is the newest of all (cluster
    /// spec, "configEpoch conflicts").
    ///
    /// {@return whether we took a new one}
    public boolean bump() {
        Node myself = core.myself();
        long max = core.table.maxEpoch();
        if (myself.configEpoch != 0 && myself.configEpoch == max) {
            return false;
        }
        core.table.raiseCurrentEpoch(max);
        take();
        return true;
    }

    /// `sender` has announced `configEpoch` as its own. Two primaries must not keep the same one:
    /// the one with the smaller id takes a new one.
    ///
    /// Redis always does that, and so lets an old primary with the smaller id win its slots back
    /// from the new primary. Here only a primary that may serve takes a new epoch. If both claim
    /// the same slots, and the one with the smaller id does nothing for a node timeout because it
    /// may not serve, the other one takes a new epoch.
    public void resolveCollision(Node sender, long configEpoch, boolean sameSlots) {
        Node myself = core.myself();
        if (!myself.isPrimary() || !sender.isPrimary() || configEpoch != myself.configEpoch) {
            return;
        }
        if (myself.leadsSlots() && !lease.held()) {
            return;
        }
        boolean mine = sender.id().compareTo(myself.id()) > 0;
        if (!mine && sameSlots) {
            conflictSinceMs = conflictSinceMs == 0 ? core.nowMs : conflictSinceMs;
            mine = core.nowMs - conflictSinceMs > core.config.nodeTimeoutMs();
        }
        if (mine) {
            conflictSinceMs = 0;
            take();
            core.warn(
                    "configEpoch collision resolved with="
                            + sender.id()
                            + " epoch="
                            + myself.configEpoch);
        }
    }

    /// Takes a new configEpoch, so that a replica that was elected unnoticed loses. Its history
    /// must rank below ours as well.
    public void outbidReplicas() {
        takeAbove(core.table.maxEpoch());
        core.info(
                "new configEpoch taken because a replica does not answer epoch="
                        + core.myself().configEpoch);
        if (!core.recovering) {
            core.outbox.host(new Effect.BeginHistory(core.newStamp()));
        }
    }

    /// {@return how far above all known epochs a primary may be by now} If it shares its epoch, it may have resolved that collision
    /// unnoticed, and further ones with each other node. It would then win back the slots that we take from it.
    public int unnoticedBumpsMax(Node primary) {
        boolean collides =
                core.table.nodes().stream()
                        .anyMatch(other ->
                                other != primary
                                        && other.isPrimary()
                                        && other.configEpoch == primary.configEpoch);
        return collides ? core.table.size() : 0;
    }

    /// Takes a new configEpoch that is above `epoch` too.
    public void takeAbove(long epoch) {
        core.table.raiseCurrentEpoch(epoch);
        take();
    }

    private void take() {
        Node myself = core.myself();
        core.table.raiseCurrentEpoch(core.table.currentEpoch() + 1);
        myself.configEpoch = core.table.currentEpoch();
        myself.touch();
        core.outbox.saveAndSync();
        if (myself.isPrimary()) {
            // Serve under the new epoch only when a majority knows it: a voter that does not could
            // give the same one to the replica that replaces us. As after a promotion, each voter
            // gets our claims first, then a ping on the same link, and its answer confirms our
            // lease.
            lease.underNewEpoch();
            heartbeats.announceToAll();
            heartbeats.pingVoters();
        }
    }
}
