// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reports the syncs that have failed, with the reason that the primary or the replica gives.
final class SyncChecks {
    private static final String DROPPED = "replica_dropped_";
    private static final Pattern DROP =
            Pattern.compile("addr=([^,]*):(\\d+),reason=(\\w+),detail=(.*)");

    private SyncChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        var findings = new ArrayList<Finding>();
        for (ClusterNode node : snapshot.topology().nodes()) {
            Map<String, String> info = snapshot.infoOf(node);
            for (int i = 0; info.containsKey(DROPPED + i); i++) {
                Matcher drop = DROP.matcher(info.getOrDefault(DROPPED + i, ""));
                if (drop.matches()) {
                    findings.add(dropped(snapshot, node, drop));
                }
            }
            String error = info.get("master_sync_error");
            if (error != null) {
                findings.add(
                        new Finding(
                                Finding.Check.SYNC_FAILED,
                                Finding.Severity.WARN,
                                "node " + node.name(),
                                "its last full sync failed: " + error,
                                Remedy.WATCH.noting(
                                        "it retries; if it fails again, see its log, its free disk space and its primary's log")));
            }
        }
        return findings;
    }

    /// A receiver that has gone for good stays listed for an hour. So this is a warning only while the shard lacks a copy.
    private static Finding dropped(ClusterSnapshot snapshot, ClusterNode node, Matcher drop) {
        boolean isReplica = !drop.group(2).equals("0");
        boolean lacksCopy =
                snapshot.topology().replicasOf(node.id()).stream()
                        .anyMatch(replica ->
                                !"up".equals(snapshot.infoOf(replica).get("master_link_status")));
        String receiver =
                isReplica
                        ? "the replica " + HostPort.canonical(drop.group(1) + ":" + drop.group(2))
                        : "a backup or follower at " + Hosts.canonical(drop.group(1));
        return new Finding(
                Finding.Check.SYNC_FAILED,
                isReplica && lacksCopy ? Finding.Severity.WARN : Finding.Severity.INFO,
                "node " + node.name(),
                "it has dropped " + receiver + ": " + drop.group(4),
                remedy(drop.group(3)));
    }

    private static Remedy remedy(String reason) {
        return switch (reason) {
            case "spill_limit" ->
                    Remedy.clusterctl("config set repl-spill-limit=SIZE")
                            .noting(
                                    "allow for all writes during a sync; the link must be faster than the writes");
            case "spill_failed" -> Remedy.NONE.noting("free or enlarge this node's disk");
            case "output_buffer_limit" ->
                    Remedy.NONE.noting(
                            "set repl-spill-limit above 0 and use a faster disk, or raise repl-backlog-size");
            case "stalled" -> Remedy.NONE.noting("check the receiver's disk and its link");
            default ->
                    Remedy.NONE.noting(
                            "if this recurs, see this node's log and its free disk space");
        };
    }
}
