// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.List;
import java.util.Map;

/// Checks a cluster that has a partner, but no role in a pair (ADR 71).
final class PairChecks {
    private static final Remedy REJOIN = Remedy.clusterctl("standby rejoin --from", "HOST:PORT");
    private static final Remedy FOLLOW =
            Remedy.clusterctl("standby status --from", "HOST:PORT")
                    .noting(
                            "see that "
                                    + commandName("standby follow")
                                    + " runs for this cluster, and read its warnings");

    private PairChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        List<Map<String, String>> infos =
                snapshot.topology().primaries().stream()
                        .filter(node ->
                                !node.slots().isEmpty() && snapshot.answerOf(node).isPresent())
                        .map(snapshot::infoOf)
                        .toList();
        List<FeedStatus> shards = infos.stream().map(FeedStatus::of).toList();
        List<PartnerAnswer> answers = shards.stream().map(FeedStatus::answer).toList();
        if (shards.stream().anyMatch(FeedStatus::isFenced)) {
            return one(
                    Check.CLUSTER_FENCED,
                    Severity.ERROR,
                    "it refuses writes, because it has no role and its partner was active",
                    REJOIN.noting("that makes it the standby; standby end makes it independent"));
        }
        boolean refusesWrites = infos.stream().anyMatch(FeedStatus::awaitsRole);
        if (answers.contains(PartnerAnswer.HAS_DATA)) {
            return one(
                    Check.PARTNER_HAS_DATA,
                    Severity.ERROR,
                    (refusesWrites ? "it refuses writes and fails" : "it fails")
                            + " /active, because it has no role and its partner has the data",
                    Remedy.clusterctl("standby status")
                            .noting(
                                    "that prints the commands to promote the partner, and to make this cluster its standby"));
        }
        if (refusesWrites) {
            return one(
                    answers.contains(PartnerAnswer.UNREACHED)
                            ? Check.PARTNER_UNREACHED
                            : Check.PARTNER_NOT_ASKED,
                    Severity.ERROR,
                    "its shards without a role refuse writes and fail /active, because its partner has not answered",
                    FOLLOW.noting(
                            Advice.of(
                                    "see that its follower runs; if no other cluster has the data, run ",
                                    clusterctl("standby activate"))));
        }
        if (answers.contains(PartnerAnswer.NOT_ASKED)) {
            return one(
                    Check.PARTNER_NOT_ASKED,
                    Severity.WARN,
                    "it has no role, and no follower has asked its partner; /active fails for the first 5 minutes",
                    FOLLOW);
        }
        if (answers.contains(PartnerAnswer.UNREACHED)) {
            return one(
                    Check.PARTNER_UNREACHED,
                    Severity.WARN,
                    "it passes /active without a role; its partner does not answer, and may be active too",
                    FOLLOW);
        }
        return List.of();
    }

    private static List<Finding> one(Check check, Severity severity, String text, Remedy remedy) {
        return List.of(new Finding(check, severity, "cluster", text, remedy));
    }
}
