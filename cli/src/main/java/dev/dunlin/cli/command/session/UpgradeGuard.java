// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import dev.dunlin.base.build.UpgradeRules;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Node;
import java.util.List;
import java.util.Optional;

/// Applies [UpgradeRules] before a command starts, restarts or adds a node.
///
/// The control plane applies them too, but it may be down, or as old as the nodes.
public final class UpgradeGuard {
    private UpgradeGuard() {}

    /// Throws [CliException] if one of these members is too old.
    public static void check(List<Node> members) {
        for (Node member : members) {
            refuse(UpgradeRules.refusal(Words.address(member), member.getDunlinVersion()));
        }
    }

    /// Throws [CliException] if a running node of the local cluster is too old.
    public static void check(LocalCluster cluster, LocalState state) {
        cluster.infoOfRunningNodes(state)
                .forEach((address, info) -> refuse(UpgradeRules.refusal(address, info)));
    }

    private static void refuse(Optional<String> refusal) {
        if (refusal.isPresent()) {
            throw new CliException(
                    ExitCode.PRECONDITION, refusal.get(), "nothing was changed", UpgradeRules.WAY);
        }
    }
}
