// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.links.Links;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.engine.state.NumericAddress;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.BusHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds a node that no longer answers at its old address, by looking up its name.
///
/// In Redis a node that has moved must connect to the others by itself. If all nodes move at once,
/// none knows another's new address, and the cluster stays down permanently. The names that nodes
/// announce still lead to them, so we look those up.
///
/// Legal transitions: `silent -> asked -> trying -> found`, back to silent when the name has no
/// address, has no new one, or another node is there. A new address is tried on a separate
/// connection, next to the old one, and is accepted only when the node itself answers there: names
/// are often out of date, and the address may now belong to a node of another cluster.
///
/// Some nodes announce a name in place of an address (`cluster-announce-ip` takes anything). That
/// name is looked up before we connect at all.
public final class Lookups {
    /// How many names are looked up at a time. If more nodes are lost, they take turns.
    private static final int PENDING_MAX = 16;

    private static final long INTERVAL_MS_MIN = 250;

    /// When a connect has no result after this time, the name is looked up, however long the node
    /// timeout is.
    private static final long UNANSWERED_MS_MAX = 500;

    private final Core core;
    private final Links links;
    private final Membership membership;
    private int pending;

    public Lookups(Core core, Links links, Membership membership) {
        this.core = core;
        this.links = links;
        this.membership = membership;
    }

    public void tick() {
        for (Node node : core.table.nodes()) {
            Link trial = node.links.trial;
            if (trial != null && core.nowMs - trial.createdMs >= intervalMs()) {
                links.disconnect(trial);
            }
            String name = pending < PENDING_MAX && isDue(node) ? node.lookupName() : null;
            if (name != null) {
                node.lookup.lookupPending = true;
                node.lookup.lookedUpMs = core.nowMs;
                pending++;
                core.outbox.lookUp(new Effect.LookUp(node.id(), name));
            }
        }
    }

    /// The time between two look-ups of a lost node: a few per node timeout.
    private long intervalMs() {
        return Math.max(INTERVAL_MS_MIN, core.config.nodeTimeoutMs() / 4);
    }

    private boolean isDue(Node node) {
        if (node.isMyself()
                || node.lookup.lookupPending
                || node.links.trial != null
                || node.address.busPort() == 0
                || (node.lookup.lookedUpMs != 0
                        && core.nowMs - node.lookup.lookedUpMs < intervalMs())) {
            return false;
        }
        // A node with an open link has an address.
        if (node.has(NodeFlags.NOADDR) || (!node.linked() && node.dialIp() == null)) {
            return true;
        }
        // A ping counts as outstanding even while there is no link.
        long unansweredMs = node.pings.pingSentMs == 0 ? 0 : core.nowMs - node.pings.pingSentMs;
        return node.linked()
                ? unansweredMs >= intervalMs()
                        && core.nowMs - node.pings.dataReceivedMs >= intervalMs()
                : unansweredMs >= Math.min(UNANSWERED_MS_MAX, intervalMs());
    }

    /// The answer to [Effect.LookUp].
    public void found(Event.AddressesFound answer) {
        pending--;
        Node node = core.table.find(answer.node());
        if (node == null) {
            return;
        }
        node.lookup.lookupPending = false;
        if (!answer.name().equals(node.lookupName()) || node.links.trial != null) {
            return;
        }
        if (answer.ips().isEmpty()) {
            unresolved(node, answer.name());
            return;
        }
        node.lookup.lookupFailed = false;
        String ip = choose(node, answer.ips());
        if (ip == null) {
            return;
        }
        if (node.dialIp() == null && !node.has(NodeFlags.NOADDR)) {
            membership.resolved(node, ip);
        } else {
            core.debug("trying a resolved address node=" + node.id() + " at=" + ip);
            links.tryAt(node, ip);
        }
    }

    private void unresolved(Node node, String name) {
        if (node.lookup.lookupFailed) {
            return;
        }
        node.lookup.lookupFailed = true;
        String text = "name of a node cannot be resolved node=" + node.id() + " name=" + name;
        if (node.dialIp() == null) {
            core.warn(text + ", so it cannot be connected to");
        } else {
            core.info(text);
        }
    }

    /// {@return an address among `ips` that is worth trying, another one each time, or null}
    private @Nullable String choose(Node node, List<String> ips) {
        var candidates = new ArrayList<String>();
        for (String ip : ips) {
            if (NumericAddress.valid(ip)
                    && !(isAt(node, ip) && !node.has(NodeFlags.NOADDR))
                    && !livesAnother(node, ip)
                    && (!Hosts.isLoopback(ip) || isLocal())) {
                candidates.add(ip);
            }
        }
        return candidates.isEmpty()
                ? null
                : candidates.get(node.lookup.lookups++ % candidates.size());
    }

    /// {@return whether another member is known to be at `ip`; a second connection would only make
    /// it close our link to it}
    private boolean livesAnother(Node node, String ip) {
        for (Node other : core.table.nodes()) {
            if (other != node
                    && (other.isMyself() || other.linked())
                    && isAt(other, ip)
                    && other.address.busPort() == node.address.busPort()) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether this node is on loopback itself. Only then is a loopback address worth
    /// trying: machines often resolve their own name to one, and it must not spread to others}
    private boolean isLocal() {
        String mine = core.myself().address.ip();
        return mine.isEmpty() || Hosts.isLoopback(mine);
    }

    /// A node may announce its IPv6 address in any spelling.
    private static boolean isAt(Node node, String ip) {
        String known = node.dialIp();
        return known != null && Hosts.canonical(known).equals(ip);
    }

    /// A node has sent something on a trial connection.
    ///
    /// @param address the address it announces
    /// {@return whether it is the node we looked for}
    public boolean isFound(Link trial, Node node, BusHeader header, NodeAddress address) {
        if (node.id().equals(header.sender())) {
            membership.foundAt(node, trial, address);
            return true;
        }
        core.debug(
                "another node answers at the resolved address node="
                        + node.id()
                        + " at="
                        + trial.peerIp
                        + " met="
                        + header.sender());
        links.disconnect(trial);
        return false;
    }
}
