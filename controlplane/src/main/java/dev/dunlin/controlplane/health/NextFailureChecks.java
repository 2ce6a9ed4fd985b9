// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks what would go wrong if one more node failed.
final class NextFailureChecks {
    private NextFailureChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        return Stream.concat(
                        lastMajority(snapshot).stream(),
                        snapshot.topology().primaries().stream()
                                .filter(primary -> cannotLogIn(snapshot, primary))
                                .map(NextFailureChecks::masterauthMissing))
                .toList();
    }

    private static Optional<Finding> lastMajority(ClusterSnapshot snapshot) {
        List<ClusterNode> voters = new Voting(snapshot).voters();
        long down = voters.stream().filter(new Survivors(snapshot)::isDown).count();
        if (down == 0 || voters.size() - down != voters.size() / 2 + 1) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        Check.MAJORITY_AT_RISK,
                        Severity.WARN,
                        "cluster",
                        "only %d of %d voters are up, so the cluster stops if one more fails"
                                .formatted(voters.size() - down, voters.size()),
                        Remedy.WATCH.noting(
                                "start or replace the nodes that are down before you stop another")));
    }

    /// If the replica has no `masterauth` either, the nodes may log in with their certificates.
    private static boolean cannotLogIn(ClusterSnapshot snapshot, ClusterNode primary) {
        return "0".equals(snapshot.infoOf(primary).get("masterauth_set"))
                && snapshot.topology().shardOf(primary).stream()
                        .map(snapshot::infoOf)
                        .anyMatch(info ->
                                "1".equals(info.get("login_required"))
                                        && "1".equals(info.get("masterauth_set")));
    }

    private static Finding masterauthMissing(ClusterNode primary) {
        return new Finding(
                Check.MASTERAUTH_MISSING,
                Severity.WARN,
                "node " + primary.name(),
                "it has no masterauth, so it cannot replicate from its successor after a failover",
                Remedy.NONE.noting(
                        "give it the masterauth of its replicas, with CONFIG SET and in its configuration file"));
    }
}
