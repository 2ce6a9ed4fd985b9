// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.configuration.UserCopy;
import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.feed.FollowerNote;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.PartnerAnswer;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/// The two clusters that a command is about: its own, and the one of `--from`.
///
/// Thread: any.
final class ClusterPair implements Closeable {
    /// So many of the standby's seeds are stored on the source.
    private static final int ADDRESSES_MAX = 3;

    private final ClusterWatch own;
    private final ClusterWatch other;

    ClusterPair(Servers own, Servers other) {
        this.own = new ClusterWatch(own);
        this.other = new ClusterWatch(other);
    }

    ClusterWatch at(PairRules.Side side) {
        return side == PairRules.Side.OWN ? own : other;
    }

    /// Throws if both sides are the same cluster.
    static void requireApart(PrimaryReports own, PrimaryReports other) throws BackupException {
        if (own.primaries().stream()
                .anyMatch(node ->
                        other.primaries().stream()
                                .anyMatch(each -> each.address().equals(node.address())))) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "--from names a node of this cluster",
                    "--from names the other cluster, and --seed or --dir this one");
        }
        String id = MemberRules.idOf(own);
        if (!id.isEmpty() && id.equals(MemberRules.idOf(other))) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "both clusters have the id "
                            + id
                            + ": they are one cluster, or one has the files of the other",
                    "check --from; create a standby with empty directories");
        }
    }

    List<String> seeds(PairRules.Side side) {
        return at(side).servers().seeds().stream().map(HostPort::toString).toList();
    }

    /// {@return the address under which a follower reports this side as the standby}
    String place(PairRules.Side side) {
        return seeds(side).stream().limit(ADDRESSES_MAX).collect(Collectors.joining(","));
    }

    /// Makes the shards of one side name the other cluster as their partner, unless they do already.
    void name(PairRules.Side side, PrimaryReports cluster, PrimaryReports partner)
            throws IOException {
        store(side, MemberRules.naming(cluster, partner, seeds(side.opposite())));
    }

    /// Returns when the replicas have the notes too. A shard whose role has changed is left out.
    void store(PairRules.Side side, List<MemberRules.Note> notes) throws IOException {
        for (MemberRules.Note note : notes) {
            try (var open = new Resources()) {
                ShardLink shard = ShardLink.open(at(side).servers(), note.shard().address(), open);
                if (shard.report().pairing().equals(note.shard().pairing())) {
                    shard.note(note.kind(), note.text());
                }
            }
        }
    }

    /// Makes the changes at the same time, each only if its shard still has the role that was seen.
    void apply(List<PairRules.RoleChange> changes) throws IOException {
        requireDecided(changes);
        var _ =
                ShardLink.each(
                        changes,
                        change -> {
                            try (var open = new Resources()) {
                                ShardLink shard =
                                        ShardLink.open(
                                                at(change.side()).servers(),
                                                change.shard().address(),
                                                open);
                                return isUnchanged(shard.report(), change.shard())
                                        ? shard.change(change.next(), change.position())
                                        : shard.report();
                            }
                        });
    }

    private void requireDecided(List<PairRules.RoleChange> changes) throws IOException {
        for (PairRules.Premise premise :
                changes.stream().flatMap(change -> change.premise().stream()).distinct().toList()) {
            ClusterWatch cluster = at(premise.side());
            PrimaryReports report = cluster.report();
            if (!report.isWhole()) {
                throw report.notWhole();
            }
            try (var open = new Resources()) {
                ShardLink.open(cluster.servers(), report.addresses().getFirst(), open)
                        .requireDurable(premise.role());
            }
        }
    }

    private static boolean isUnchanged(NodeReport now, NodeReport seen) {
        return now.pairing().equals(seen.pairing())
                && (now.state().notes().answer() == PartnerAnswer.ENDED)
                        == (seen.state().notes().answer() == PartnerAnswer.ENDED);
    }

    /// Tells the active shards where the standby is, and up to when it has their writes. {@return false while it lacks slots}
    boolean tellSource(PairRules.Side standby) throws IOException {
        PrimaryReports report = at(standby).report();
        PairStatus status = PairStatus.of(report);
        if (!report.isWhole() || status.incompleteSlots() > 0) {
            return false;
        }
        long untilMs = status.appliedMs();
        ClusterWatch source = at(standby.opposite());
        for (NodeReport shard : source.report().owners()) {
            if (shard.feed().serves() && shard.pairing().role() == Pairing.Role.ACTIVE) {
                Object[] command = {
                    "STANDBY",
                    "PAIR",
                    shard.pairing().encode(),
                    untilMs,
                    FollowerNote.encode(place(standby))
                };
                // A shard that takes no writes now refuses it.
                Object _ = source.servers().ask(shard.address(), link -> link.attempt(command));
            }
        }
        return true;
    }

    /// Copies users and stored libraries to one side. {@return what has changed}
    List<ConfigItem> copyUsers(PairRules.Side standby) throws IOException {
        PrimaryReports from = at(standby.opposite()).report();
        PrimaryReports to = at(standby).report();
        if (!from.isWhole() || !to.isWhole()) {
            return List.of();
        }
        at(standby).servers().knownNodes(to.addresses());
        return UserCopy.run(
                at(standby.opposite()).servers(),
                from.addresses(),
                at(standby).servers(),
                to.addresses());
    }

    @Override
    public void close() {
        own.close();
        other.close();
    }
}
