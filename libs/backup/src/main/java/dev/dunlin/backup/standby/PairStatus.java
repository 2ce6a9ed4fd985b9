// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.PartnerAnswer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The role of one cluster, and what a standby has of its source.
///
/// @param uniform whether all shards have that role
/// @param whole whether each slot has a primary that answers and serves
/// @param kept null unless [#read] has found such slots
/// @param clusterId empty if it is not known, like `partnerId`
/// @param partnerSeeds by which followers have reached the partner
/// @param waiting null unless it is fenced or waits for a role
public record PairStatus(
        Pairing pairing,
        boolean uniform,
        boolean whole,
        List<Shard> shards,
        @Nullable Kept kept,
        String clusterId,
        String partnerId,
        List<String> partnerSeeds,
        @Nullable Waiting waiting) {
    /// A cluster that has no role, and keeps clients away because of its partner.
    ///
    /// @param partnerHasData whether a follower has told it so
    public record Waiting(boolean partnerHasData, boolean empty) {}

    /// Slots of a standby that get no writes until an operator decides, because the source may lack some that they have.
    ///
    /// @param untilMs the Unix time up to which they have writes
    public record Kept(String slots, long keys, long untilMs) {
        /// {@return the ways on, with each command on a line of its own}
        ///
        /// @param own whether the standby is the command's own cluster
        public Advice advice(boolean own) {
            return new Acceptance(-1, -1, own ? PairRules.Side.OWN : PairRules.Side.OTHER)
                    .steps(slots, untilMs);
        }
    }

    /// @param appliedMs the Unix time up to which its complete slots have all writes of the source; 0 if it has none
    /// @param lagMs how long ago that was by its own clock; -1 unless it is a standby with complete slots
    public record Shard(
            String address,
            String slots,
            String role,
            long appliedMs,
            long lagMs,
            String incompleteSlots,
            int incompleteCount) {}

    static PairStatus of(PrimaryReports cluster) {
        return of(cluster, null);
    }

    private static PairStatus of(PrimaryReports cluster, @Nullable Kept kept) {
        return new PairStatus(
                PairRules.enforcedRoleOf(cluster),
                PairRules.isUniform(cluster),
                cluster.isWhole(),
                cluster.owners().stream().map(PairStatus::shard).toList(),
                kept,
                MemberRules.idOf(cluster),
                MemberRules.partnerOf(cluster).clusterId(),
                MemberRules.partnerOf(cluster).seeds(),
                (cluster.isWhole() && MemberRules.awaitsRole(cluster))
                                || PairRules.enforcedRoleOf(cluster).equals(Pairing.FENCED)
                        ? new Waiting(
                                MemberRules.hasAnswer(cluster, PartnerAnswer.HAS_DATA),
                                MemberRules.isEmpty(cluster))
                        : null);
    }

    /// Asks the nodes. A cluster that is down is shown as far as it answers.
    public static PairStatus read(Servers servers) throws IOException {
        return read(servers, false);
    }

    /// {@return this status, given that of its source} A standby keeps all its slots if the whole source has lost its role.
    public PairStatus against(PairStatus source, Servers servers) throws IOException {
        return isStandby() && appliedMs() > 0 && source.whole && source.pairing.equals(Pairing.NONE)
                ? read(servers, true)
                : this;
    }

    private static PairStatus read(Servers servers, boolean keepsAll) throws IOException {
        try (var cluster = new ClusterWatch(servers)) {
            try {
                PrimaryReports report = cluster.awaitAnswers();
                return of(report, keptOf(cluster.servers(), report, keepsAll));
            } catch (BackupException e) {
                if (!e.mayPass() || cluster.report().owners().isEmpty()) {
                    throw e;
                }
                return of(cluster.report());
            }
        }
    }

    private static @Nullable Kept keptOf(Servers servers, PrimaryReports cluster, boolean keepsAll)
            throws IOException {
        if (PairRules.enforcedRoleOf(cluster).role() != Pairing.Role.STANDBY) {
            return null;
        }
        FeedRules rules = cluster.rules();
        SlotSet slots = keepsAll ? SlotSet.ALL : rules.kept();
        if (slots.isEmpty()) {
            return null;
        }
        long keys = 0;
        for (NodeReport shard : cluster.owners()) {
            try (Link link = servers.connect(shard.address())) {
                keys += StandbySink.countKeys(link, slots.intersect(shard.feed().slots()));
            }
        }
        return new Kept(slots.toString(), keys, rules.newestTimeMs(slots));
    }

    private static Shard shard(NodeReport node) {
        FeedReport feed = node.feed();
        SlotSet incomplete =
                node.enforcedRole().role() == Pairing.Role.STANDBY
                        ? feed.position().incomplete(feed.slots())
                        : SlotSet.EMPTY;
        return new Shard(
                node.address().toString(),
                feed.slots().toString(),
                node.enforcedRole().role().word(),
                feed.position().timeMs(feed.slots()),
                FeedStatus.of(feed.state(), feed.position(), feed.timeMs(), false).lagMs(),
                incomplete.toString(),
                incomplete.count());
    }

    public String role() {
        return pairing.role().word();
    }

    public long generation() {
        return pairing.generation();
    }

    public boolean isFenced() {
        return pairing.equals(Pairing.FENCED);
    }

    public boolean isStandby() {
        return pairing.role() == Pairing.Role.STANDBY;
    }

    public int incompleteSlots() {
        return shards.stream().mapToInt(Shard::incompleteCount).sum();
    }

    /// {@return the Unix time up to which all shards have the writes of the source}
    long appliedMs() {
        return shards.stream().mapToLong(Shard::appliedMs).min().orElse(0);
    }

    /// {@return the longest lag of a shard; -1 if none has one}
    public long lagMs() {
        return shards.stream().mapToLong(Shard::lagMs).max().orElse(-1);
    }

    /// {@return a few words about a standby}
    String summary() {
        return incompleteSlots() > 0
                ? incompleteSlots() + " slots are not copied yet"
                : "lag " + lagMs() + " ms";
    }
}
