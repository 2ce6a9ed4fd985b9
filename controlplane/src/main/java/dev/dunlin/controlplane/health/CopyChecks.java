// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Coverage;
import dev.dunlin.controlplane.inventory.Inventory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;

/// Names the copies outside the cluster's data, and says what is known of their writes.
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
                copy.text() + " was set aside. " + verdict(copy),
                settle(copy));
    }

    private static Remedy settle(Copy copy) {
        Remedy delete = Remedy.clusterctl("set-aside delete", copy.place(), copy.name());
        if (copy.coverage() instanceof Coverage.Whole) {
            return delete.noting(
                    "keep it if you may have to undo a later deletion, flush or restore");
        }
        Advice otherwise = Advice.of("if you do not need it, delete it with ", delete.command());
        if (copy.coverage() instanceof Coverage.Merged) {
            return Remedy.NONE.noting(otherwise);
        }
        if (copy.isDamaged()) {
            return Remedy.clusterctl(
                            "set-aside merge", copy.place(), copy.name(), "--to", "DIRECTORY")
                    .noting(
                            Advice.of(
                                    "this only fetches the copy, because a merge refuses damaged files; for an AOF, run dunlin-node check-aof --fix on its manifest,"
                                            + " then ",
                                    clusterctl("set-aside merge --file DIRECTORY --dry-run"),
                                    "; ",
                                    otherwise));
        }
        return merge(copy, copy.place(), copy.name()).noting(otherwise);
    }

    private static String verdict(Copy copy) {
        String deleted = "A merge also brings back keys that were deleted since";
        return switch (copy.coverage()) {
            case Coverage.Whole() ->
                    "The cluster has applied all its writes, so a merge would only bring back keys that were deleted since, by clients or by a restore";
            case Coverage.Partial part ->
                    "The cluster may lack the writes in the last "
                            + part.tailBytes()
                            + " bytes of its replication stream, and has applied all others. "
                            + deleted
                            + (part.deletedKeysMin() == 0
                                    ? ""
                                    : ": at least "
                                            + part.deletedKeysMin()
                                            + " were deleted or have expired");
            case Coverage.Merged(long timeMs, boolean whole) ->
                    (whole ? "It was" : "Some of its keys were")
                            + " merged at "
                            + Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS)
                            + ", so the same merge would bring back keys that were deleted since. It may still have values that the cluster lacks";
            case Coverage.Unknown() ->
                    "It is not known whether the cluster has all its writes. " + deleted;
        };
    }

    private static Remedy merge(Copy copy, Object... source) {
        Remedy merge = Remedy.clusterctl("set-aside merge", source);
        return copy.coverage() instanceof Coverage.Partial part && part.isMostlyDeleted()
                ? merge.with("--match", "PATTERN", "--dry-run")
                : merge.with("--dry-run");
    }

    private static Finding lostNode(Copy copy) {
        String slots = copy.slots().isEmpty() ? "" : " of the slots " + copy.slots();
        if (!copy.isReadable()) {
            return new Finding(
                    Check.LOST_NODE_MISSING,
                    Severity.INFO,
                    "node " + copy.place(),
                    copy.text()
                            + " was declared lost. It is not known whether its files have writes"
                            + slots
                            + " that the cluster lacks",
                    Remedy.NONE.noting(
                            "if its files are left, start it where it can reach the other nodes"));
        }
        Advice reuse =
                Advice.of(
                        "to use the node again, send it CLUSTER RESET HARD and add it with ",
                        clusterctl("add-node", copy.place(), "--replica"));
        return new Finding(
                Check.LOST_NODE_RETURNED,
                Severity.WARN,
                "node " + copy.place(),
                copy.text()
                        + " was declared lost and is back. It serves nothing"
                        + (copy.keys() == 0 ? "" : ". " + verdict(copy)),
                (copy.keys() == 0
                                        || copy.coverage() instanceof Coverage.Whole
                                        || copy.coverage() instanceof Coverage.Merged
                                ? Remedy.NONE
                                : merge(copy, copy.place()))
                        .noting(reuse));
    }
}
