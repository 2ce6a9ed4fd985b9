// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides how long an observer of the cluster waits for each node, so that a hung one does not delay the news of the others (ADR 134).
///
/// A question that was given up goes on until its connection times out. Its outcome tells a slow node from a hung one.
///
/// Thread: any. Times are those of a steady clock.
final class PatienceRules {
    static final long USUAL_MS = 1000;

    /// For a node whose last question has timed out. One that has returned answers within this time, or counts as slow next time.
    static final long HUNG_MS = 250;

    /// For the first question, which opens a connection in a process that may have just started. Only the connection limits it.
    static final long FIRST_MS = 60_000;

    private static final long FORGET_AFTER_MS = 600_000;

    /// One question to one node.
    static final class Ticket {
        private final HostPort node;
        private final Peer peer;
        private final long askedMs;
        private boolean ended;
        private boolean overdue;

        private Ticket(HostPort node, Peer peer, long askedMs) {
            this.node = node;
            this.peer = peer;
            this.askedMs = askedMs;
        }
    }

    private static final class Peer {
        long patienceMs = FIRST_MS;
        long askedMs;

        /// The questions that were given up, and have not ended.
        int overdue;

        /// Why its last question has failed, if that took long.
        @Nullable NodeException hung;
    }

    private final Map<HostPort, Peer> peers = new HashMap<>();

    /// {@return null if the node must not be asked, because it still owes an answer}
    synchronized @Nullable Ticket ask(HostPort node, long nowMs) {
        Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
        peer.askedMs = nowMs;
        return peer.overdue > 0 ? null : new Ticket(node, peer, nowMs);
    }

    /// {@return how long to wait for the answer, counted from the latest answer of any node in the round}
    synchronized long patienceMs(Ticket ticket) {
        return ticket.peer.patienceMs;
    }

    /// @param failure null if the node has answered
    synchronized void ended(Ticket ticket, @Nullable NodeException failure, long nowMs) {
        Peer peer = ticket.peer;
        long tookMs = nowMs - ticket.askedMs;
        ticket.ended = true;
        if (ticket.overdue) {
            peer.overdue--;
        }
        peer.hung = tookMs >= USUAL_MS ? failure : null;
        peer.patienceMs = peer.hung != null ? HUNG_MS : Math.max(USUAL_MS, 2 * tookMs);
    }

    /// {@return the reason to report for the node}
    synchronized NodeException giveUp(Ticket ticket) {
        if (!ticket.ended) {
            ticket.overdue = true;
            ticket.peer.overdue++;
        }
        return silence(ticket.node);
    }

    /// {@return the reason to report for a node that owes an answer}
    synchronized NodeException silence(HostPort node) {
        Peer peer = peers.get(node);
        return peer != null && peer.hung != null
                ? peer.hung
                : new NodeException(node, Reason.LATE, "no answer in " + USUAL_MS + " ms");
    }

    /// Forgets the addresses that have left the cluster.
    synchronized void forgetUnused(long nowMs) {
        peers.values().removeIf(peer -> nowMs - peer.askedMs > FORGET_AFTER_MS);
    }
}
