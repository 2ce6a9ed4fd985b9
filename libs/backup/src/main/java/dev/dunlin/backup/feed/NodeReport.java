// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Link;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.Pairing;
import java.io.IOException;
import java.util.List;

/// What one node has said about its feed.
///
/// @param askedNs when it was asked, by `System.nanoTime`
public record NodeReport(HostPort address, FeedReport feed, long askedNs) {
    public static NodeReport ask(Link link) throws IOException {
        long askedNs = System.nanoTime();
        return of(link, link.attempt("CHANGEFEED", "STATE"), askedNs);
    }

    /// @param reply that to CHANGEFEED STATE
    public static NodeReport of(Link link, Object reply, long askedNs) throws BackupException {
        if (reply instanceof Link.Refusal refusal) {
            throw refusal.text().startsWith("ERR unknown")
                            || refusal.text().contains("cluster support disabled")
                    ? new BackupException(
                            BackupException.Kind.PRECONDITION,
                            link.address() + " has no change feed",
                            "an archive and a standby need a cluster whose nodes all run Dunlin; for other servers, use backup or import --follow")
                    : link.error("CHANGEFEED STATE", refusal);
        }
        try {
            return new NodeReport(link.address(), FeedReport.parse(reply.toString()), askedNs);
        } catch (IllegalArgumentException e) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "cannot read the change feed's state of "
                            + link.address()
                            + ": "
                            + e.getMessage(),
                    "use the clusterctl of the nodes' release");
        }
    }

    public FeedState state() {
        return feed.state();
    }

    public Pairing pairing() {
        return feed.state().pairing();
    }

    /// {@return the shard's role, or that of its cluster if only that refuses writes}
    public Pairing enforcedRole() {
        return feed.member().clusterRole().enforcedOn(pairing());
    }

    /// {@return the cursors of this shard of a standby}
    public List<Cursor> cursors() throws BackupException {
        try {
            return Cursor.of(feed.position(), state().owned());
        } catch (IllegalArgumentException e) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "cannot read the position of " + address + ": " + e.getMessage(),
                    "use the newest clusterctl that has followed this cluster");
        }
    }
}
