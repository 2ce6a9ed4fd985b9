// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import java.util.List;
import java.util.stream.Stream;

/// Names the copies outside the cluster's data that may have writes which it lacks.
final class CopyChecks {
    private CopyChecks() {}

    static List<Finding> run(Inventory inventory) {
        return Stream.concat(
                        inventory.lostNodes().stream().map(CopyChecks::lostNode),
                        inventory.setAside().stream().map(CopyChecks::setAside))
                .toList();
    }

    private static Finding setAside(Copy copy) {
        return new Finding(
                Check.DATA_SET_ASIDE,
                Severity.WARN,
                "node " + copy.place(),
                copy.text() + " was set aside, and may have writes that the cluster lacks",
                Remedy.clusterctl("set-aside merge", copy.place(), copy.name(), "--dry-run")
                        .noting(
                                "if you do not need it, delete it with clusterctl set-aside delete"));
    }

    private static Finding lostNode(Copy copy) {
        String slots = copy.slots().isEmpty() ? "" : " of the slots " + copy.slots();
        if (!copy.isReadable()) {
            return new Finding(
                    Check.LOST_NODE_MISSING,
                    Severity.INFO,
                    "node " + copy.place(),
                    copy.text()
                            + " was declared lost, and its files may have writes"
                            + slots
                            + " that the cluster lacks",
                    Remedy.NONE.noting(
                            "if its files are left, start it where it can reach the other nodes"));
        }
        String reuse =
                "to use the node again, send it CLUSTER RESET HARD and add it with clusterctl add-node";
        return new Finding(
                Check.LOST_NODE_RETURNED,
                Severity.WARN,
                "node " + copy.place(),
                copy.text()
                        + " was declared lost and is back. It serves nothing"
                        + (copy.keys() == 0
                                ? ""
                                : ", and may have writes" + slots + " that the cluster lacks"),
                (copy.keys() == 0
                                ? Remedy.NONE
                                : Remedy.clusterctl("set-aside merge", copy.place(), "--dry-run"))
                        .noting(reuse));
    }
}
