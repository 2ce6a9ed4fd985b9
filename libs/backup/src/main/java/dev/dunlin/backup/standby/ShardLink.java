// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.List;

/// A connection to one primary, for commands about its role.
///
/// Thread: one at a time.
final class ShardLink {
    private static final int DURABLE_WAIT_MS = 3000;

    private final Link link;
    private NodeReport report;

    /// Whether the replies to WAIT and WAITAOF are still to be read.
    private boolean awaitsReplicas;

    private boolean awaitsDisk;

    private ShardLink(Link link) throws IOException {
        this.link = link;
        this.report = NodeReport.ask(link);
    }

    static ShardLink open(Servers servers, HostPort address, Resources open) throws IOException {
        return new ShardLink(open.add(servers.connect(address)));
    }

    /// {@return a link to each primary with slots, in their order} Throws unless their logs own all slots now.
    static List<ShardLink> openAll(Servers servers, PrimaryReports cluster, Resources open)
            throws IOException {
        List<ShardLink> links =
                each(cluster.owners(), shard -> open(servers, shard.address(), open));
        requireAllSlots(links);
        return links;
    }

    static void requireAllSlots(List<ShardLink> links) throws BackupException {
        List<NodeReport> reports = links.stream().map(ShardLink::report).toList();
        if (!PrimaryReports.of(reports, null).isWhole()
                || reports.stream()
                        .anyMatch(shard ->
                                shard.state().isOn()
                                        && !shard.state().owned().equals(shard.feed().slots()))) {
            throw Servers.unsettled("slots are migrating, or a primary is being replaced");
        }
    }

    static <T, R> List<R> each(List<T> shards, Parallel.Task<T, R> task) throws IOException {
        return Parallel.map(shards, Math.max(1, shards.size()), task);
    }

    Link link() {
        return link;
    }

    /// {@return the last answer}
    NodeReport report() {
        return report;
    }

    NodeReport refresh() throws IOException {
        report = NodeReport.ask(link);
        return report;
    }

    /// Stores a note with the shard's present role, and waits until the replicas have it.
    ///
    /// @param kind the word of `STANDBY PAIR`
    void note(String kind, String text) throws IOException {
        link.call("STANDBY", "PAIR", report.pairing().encode(), kind, text);
        var _ = awaitReplicas();
    }

    /// See [SwitchoverAction.Claim].
    void claim(String run, boolean toDisk) throws IOException {
        if (link.attempt("STANDBY", "PAIR", report.pairing().encode(), "CLAIM", run)
                instanceof Link.Refusal refusal) {
            throw link.error("the switchover", refusal);
        }
        var _ = refresh();
        beginDurable(toDisk);
        var _ = awaitDurable();
    }

    /// Changes the role, and waits until that would survive a failover.
    NodeReport change(Pairing next, StandbyPosition position) throws IOException {
        beginChange(next, position, true);
        return awaitDurable();
    }

    /// Changes the role with the subcommand that needs the fewest rights. [#awaitDurable] must follow.
    ///
    /// @param toDisk whether that waits for the disk too
    void beginChange(Pairing next, StandbyPosition position, boolean toDisk) throws IOException {
        Pairing now = report.pairing();
        Pairing.Verb verb = now.verbFor(next);
        long askedNs = System.nanoTime();
        link.send(
                verb != Pairing.Verb.ROLE
                        ? ValueCommands.words("STANDBY", verb.name(), next.encode())
                        : ValueCommands.words(
                                "STANDBY", "ROLE", now.encode(), next.encode(), position.encode()));
        link.send(ValueCommands.words("CHANGEFEED", "STATE"));
        link.flush();
        Object changed = link.reply();
        report = NodeReport.of(link, link.reply(), askedNs);
        if (changed instanceof Link.Refusal refusal) {
            throw link.error("the role " + next.role().word(), refusal);
        }
        beginDurable(toDisk);
    }

    /// Asks to be told when the replicas and the disk have the log so far. In lossless mode, the replicas had it before the last reply.
    private void beginDurable(boolean toDisk) throws IOException {
        link.send(ValueCommands.words("WAIT", awaitedReplicas(), DURABLE_WAIT_MS));
        awaitsDisk = toDisk && report.feed().shape().appendOnly();
        if (awaitsDisk) {
            link.send(ValueCommands.words("WAITAOF", 1, 0, DURABLE_WAIT_MS / 3));
        }
        link.flush();
        awaitsReplicas = true;
    }

    private int awaitedReplicas() {
        return report.feed().shape().lossless() ? 0 : report.feed().shape().replicasOnline();
    }

    /// The disk may take longer than it is waited for, as it does with `appendfsync no`.
    NodeReport awaitDurable() throws IOException {
        if (awaitsReplicas) {
            awaitsReplicas = false;
            Object replicas = link.reply();
            if (awaitsDisk) {
                Object _ = link.reply();
            }
            requireReplicas(replicas);
        }
        return report;
    }

    /// Waits until the replicas have the log so far.
    NodeReport awaitReplicas() throws IOException {
        requireReplicas(link.attempt("WAIT", awaitedReplicas(), DURABLE_WAIT_MS));
        return report;
    }

    /// Throws unless this shard has a role, and no failover can lose that any more.
    void requireDurable(Pairing role) throws IOException {
        if (!report.pairing().equals(role)) {
            throw Servers.unsettled(
                    link.address() + " no longer has the role that a switchover gave it");
        }
        SwitchoverView.requireReplicas(report);
        // It changes nothing. Unlike a report, its reply waits for the commit in lossless mode.
        if (role.role() == Pairing.Role.ACTIVE) {
            link.call("STANDBY", "PAIR", role.encode());
        } else {
            link.call("STANDBY", "ROLE", role.encode(), role.encode());
        }
        var _ = awaitReplicas();
    }

    private void requireReplicas(Object reply) throws BackupException {
        if (reply instanceof Link.Refusal refusal) {
            throw link.error("WAIT", refusal);
        }
        if (Integer.parseInt(reply.toString()) < awaitedReplicas()) {
            throw Servers.unsettled("a replica of " + link.address() + " does not acknowledge");
        }
    }
}
