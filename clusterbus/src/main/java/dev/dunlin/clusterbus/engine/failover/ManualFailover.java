// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.failover;

import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.links.Links;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.wire.MfStart;
import org.jspecify.annotations.Nullable;

/// A failover agreed between a replica and its healthy primary, without loss (cluster spec, "Manual
/// failover").
///
/// Replica: `idle -> asked (MFSTART) -> caught up -> idle`, where caught up means that the replica
/// has processed everything up to exactly the offset at which the primary paused; FORCE goes from
/// idle to caught up. Primary: `idle -> pausing -> paused -> idle`; it says PAUSED only when the
/// data loop has reported the offset at which writes stopped. Either side gives up after
/// `EngineConfig.manualFailoverTimeoutMs`, the replica first, since it started first. The deadline
/// is checked in every step. The replica may have won at the last moment, so a primary that gives
/// up has its lease confirmed again.
public final class ManualFailover {
    private static final long NO_OFFSET = -1;

    private enum Phase {
        IDLE,
        ASKED,
        CAUGHT_UP,
        PAUSING,
        PAUSED
    }

    private final Core core;
    private final Heartbeats heartbeats;
    private final HeaderComposer headers;
    private final WriteLease lease;
    private Phase phase = Phase.IDLE;
    private long endMs;
    private long pausedOffset = NO_OFFSET;
    private @Nullable Node replica;
    private @Nullable LinkId askedOn;
    private long writesPausedUntilMs;

    /// Whether this replica had a whole data set when it was told to take over.
    private boolean hadData;

    /// currentEpoch when this primary paused.
    private long pausedInEpoch;

    public ManualFailover(
            Core core, Heartbeats heartbeats, HeaderComposer headers, WriteLease lease) {
        this.core = core;
        this.lease = lease;
        this.heartbeats = heartbeats;
        this.headers = headers;
    }

    /// {@return whether this replica may be elected without its primary having failed}
    boolean mayStart() {
        // A full sync may delete the data while the replica waits for votes.
        return phase == Phase.CAUGHT_UP && (hasData() || !hadData);
    }

    private boolean hasData() {
        return core.status.link() != HostStatus.Link.NO_DATA;
    }

    /// {@return until when the data loop was asked to hold writes, 0 when it was not}
    public long writesPausedUntilMs() {
        return writesPausedUntilMs;
    }

    /// CLUSTER FAILOVER on a replica.
    public void ask(Node primary) {
        begin(Phase.ASKED);
        core.outbox.send(primary.links.outbound, new MfStart(headers.header()));
        core.info("manual failover requested primary=" + primary.id());
    }

    /// CLUSTER FAILOVER FORCE on a replica.
    public void force() {
        begin(Phase.CAUGHT_UP);
        core.info("manual failover forced");
    }

    /// MFSTART at the primary.
    public void requested(Node from, Link link, Links links) {
        if (from.primary != core.myself() || core.recovering) {
            return;
        }
        // A replica that asked earlier may still win, so no write may come between two pauses.
        if (!pausesWrites()) {
            pausedInEpoch = core.table.currentEpoch();
        }
        phase = Phase.PAUSING;
        endMs = core.nowMs + core.config.manualFailoverTimeoutMs();
        replica = from;
        askedOn = links.find(link.id) == null ? null : link.id;
        writesPausedUntilMs = core.nowMs + 2 * core.config.manualFailoverTimeoutMs();
        core.outbox.host(new Effect.PauseWrites(writesPausedUntilMs));
        core.outbox.changed();
        core.info("manual failover pauses writes replica=" + from.id());
    }

    /// The data loop has paused writes, at the offset in [Core#status].
    public void writesPaused(Links links) {
        if (phase != Phase.PAUSING) {
            return;
        }
        phase = Phase.PAUSED;
        headers.paused(true);
        Link link = askedOn == null ? null : links.find(askedOn);
        if (link != null) {
            heartbeats.pingOn(link, replica);
        }
        if (replica != null) {
            heartbeats.ping(replica);
        }
    }

    /// A header with PAUSED arrived from `sender`.
    public void pausedHeader(Node sender, long offset) {
        if (phase == Phase.ASKED && sender == core.myself().primary && pausedOffset == NO_OFFSET) {
            pausedOffset = offset;
            core.info("manual failover primary paused offset=" + offset);
            checkCaughtUp();
            if (phase == Phase.ASKED) {
                core.outbox.host(new Effect.AwaitOffset(offset, endMs));
            }
        }
    }

    /// `sender` has restarted. If it is our primary, it does not know that it has promised to
    /// pause.
    public void primaryRestarted(Node sender) {
        if (sender == core.myself().primary && pausedOffset != NO_OFFSET) {
            core.warn("manual failover ended because the primary has restarted");
            reset();
        }
    }

    /// Call this first in every step: the process may have been frozen past the deadline.
    public void checkDeadline() {
        if (phase == Phase.IDLE || core.nowMs < endMs) {
            return;
        }
        core.warn("manual failover timed out");
        boolean paused = pausesWrites();
        reset();
        if (paused) {
            lease.doubt(pausedInEpoch);
            heartbeats.pingVoters();
        }
    }

    private boolean pausesWrites() {
        return phase == Phase.PAUSING || phase == Phase.PAUSED;
    }

    public void tick() {
        checkCaughtUp();
        // The replica has to learn the offset even if a message got lost.
        if (phase == Phase.PAUSED && replica != null && replica.pings.pingSentMs == 0) {
            heartbeats.ping(replica);
        }
    }

    /// The offsets must be equal: one beyond the paused offset would mean that the primary wrote
    /// after it had paused.
    public void checkCaughtUp() {
        if (phase == Phase.ASKED
                && pausedOffset != NO_OFFSET
                && core.status.link() == HostStatus.Link.UP
                && core.status.offset() == pausedOffset) {
            phase = Phase.CAUGHT_UP;
            core.info("manual failover caught up offset=" + pausedOffset);
        }
    }

    /// Ends whatever is in progress: on success, on timeout, on any change of role.
    public void reset() {
        if (pausesWrites()) {
            core.outbox.host(new Effect.ResumeWrites());
        }
        phase = Phase.IDLE;
        endMs = 0;
        pausedOffset = NO_OFFSET;
        replica = null;
        askedOn = null;
        if (writesPausedUntilMs != 0) {
            writesPausedUntilMs = 0;
            core.outbox.changed();
        }
        headers.paused(false);
    }

    private void begin(Phase first) {
        reset();
        phase = first;
        hadData = hasData();
        endMs = core.nowMs + core.config.manualFailoverTimeoutMs();
    }
}
