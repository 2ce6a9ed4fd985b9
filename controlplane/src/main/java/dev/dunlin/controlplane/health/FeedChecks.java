// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.List;

/// Checks the standby and the archive (ADR 63). The limits are those of the alerts.
final class FeedChecks {
    private static final long STANDBY_LAG_MS_MAX = 10_000;
    static final long ARCHIVE_LAG_MS_MAX = 60_000;
    private static final Remedy FOLLOW =
            Remedy.clusterctl("standby follow --from", "HOST:PORT")
                    .noting("if that is running, its warnings name the cause");

    private FeedChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        FeedSummary feed = FeedSummary.of(snapshot);
        List<Finding> findings = new ArrayList<>();
        if ((feed.roles().contains(Pairing.Role.DEMOTED)
                        && feed.generation() > Pairing.FENCED.generation())
                || (feed.roles().contains(Pairing.Role.STANDBY)
                        && feed.roles().contains(Pairing.Role.ACTIVE))) {
            findings.add(
                    new Finding(
                            Check.CLUSTER_DEMOTED,
                            Severity.ERROR,
                            "cluster",
                            "shards refuse writes, because a switchover has not ended or the other cluster was promoted",
                            Remedy.clusterctl("standby status")
                                    .noting(
                                            "then repeat the switchover or the promotion, or run standby rejoin")));
        }
        if (feed.lagMs() > STANDBY_LAG_MS_MAX) {
            findings.add(
                    new Finding(
                            Check.STANDBY_LAGGING,
                            Severity.WARN,
                            "cluster",
                            "it may lack the writes of its source's last "
                                    + feed.lagMs() / 1000
                                    + " seconds"
                                    + ServiceChecks.lastSign(
                                            snapshot, ServiceReport.Service.STANDBY),
                            FOLLOW));
        }
        if (feed.incompleteSlots() > 0) {
            findings.add(
                    new Finding(
                            Check.STANDBY_INCOMPLETE,
                            Severity.WARN,
                            "cluster",
                            feed.incompleteSlots()
                                    + " slots of this standby are not copied yet, and clients get LOADING there"
                                    + ServiceChecks.lastSign(
                                            snapshot, ServiceReport.Service.STANDBY),
                            FOLLOW));
        }
        if (feed.archiveLagMs() > ARCHIVE_LAG_MS_MAX) {
            findings.add(
                    new Finding(
                            Check.ARCHIVE_LAGGING,
                            Severity.WARN,
                            "cluster",
                            "the archive lacks the last "
                                    + feed.archiveLagMs() / 1000
                                    + " seconds"
                                    + ServiceChecks.lastSign(
                                            snapshot, ServiceReport.Service.ARCHIVE),
                            Remedy.clusterctl("archive", ProtectionChecks.archivePlace(snapshot))
                                    .noting(
                                            "add its former options, because the default of --keep-days may delete restore points;"
                                                    + " if it is running, its warnings name the cause; archive --end turns this check off")));
        }
        return findings;
    }
}
