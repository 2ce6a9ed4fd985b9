// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.model.NodeAddress;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// One connection. Legal transitions: outbound `connecting -> open -> gone`, or `connecting ->
/// gone`; inbound `open -> gone`.
public final class Link {
    /// Unanswered pings beyond this number are not remembered.
    public static final int PINGS_IN_FLIGHT_MAX = 16;

    public final LinkId id;

    /// The node at the other end. An inbound link is bound when its first message names a known
    /// node.
    public @Nullable Node node;

    public final String peerIp;
    public final String localIp;
    public final long createdMs;
    public boolean open;

    /// Whether it was opened only to find out which node is at that address; see `Lookups`.
    public boolean trial;

    /// The address that the member at the other end last announced, and when; null before it has
    /// announced one.
    public @Nullable NodeAddress heardFrom;

    public long heardMs;

    /// Whether we have logged that the other end uses the id of a member at another address.
    public boolean doubleReported;

    /// Send times of the pings that were sent here and not answered, oldest first; 0 for one that
    /// no longer counts.
    public final ArrayDeque<Long> pingsInFlight = new ArrayDeque<>();

    /// The number of the save for which answers on this link wait; see [HeldMessages].
    long answersAfterSave;

    /// The answers that are still to come confirm nothing: their pings were sent too early.
    public void voidPings() {
        int unanswered = pingsInFlight.size();
        pingsInFlight.clear();
        for (int i = 0; i < unanswered; i++) {
            pingsInFlight.add(0L);
        }
    }

    /// {@return whether a member that announces this address has sent something here lately}
    public boolean isAlive(NodeAddress address, long nowMs, long silenceMsMax) {
        return heardFrom != null
                && heardFrom.sameEndpoint(address)
                && nowMs - heardMs < silenceMsMax;
    }

    public Link(LinkId id, @Nullable Node node, String peerIp, String localIp, long nowMs) {
        this.id = id;
        this.node = node;
        this.peerIp = peerIp;
        this.localIp = localIp;
        this.createdMs = nowMs;
        this.open = id.inbound();
    }
}
