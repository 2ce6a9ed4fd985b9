// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.inventory.LostWrites;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/// Reports primaries that serve without writes that they had before a restart (ADR 72).
final class RestartLossChecks {
    private static final Remedy FROM_STANDBY =
            Remedy.clusterctl("standby status")
                    .noting(
                            "the standby has writes that this cluster lacks; that prints the commands that keep them");

    private RestartLossChecks() {}

    /// The latest loss comes first, because a key that is added first stays. A cache gets one note for each node.
    static List<Finding> run(Inventory inventory) {
        var findings = new ArrayList<Finding>();
        var noted = new HashSet<String>();
        for (LostWrites lost : inventory.lostWrites()) {
            boolean standby =
                    inventory.standbyHasLostWrites()
                            || inventory.standbyMayPrecede(lost.loss().restartMs());
            boolean expected = lost.loss().expected() && lost.source().isEmpty() && !standby;
            if (!expected || noted.add(lost.node().name())) {
                findings.add(
                        finding(
                                lost,
                                expected,
                                inventory.standbyHasLostWrites()
                                        ? FROM_STANDBY
                                        : remedy(lost, standby)));
            }
        }
        return findings;
    }

    private static Finding finding(LostWrites lost, boolean expected, Remedy remedy) {
        return new Finding(
                Check.DATA_LOST,
                expected ? Severity.INFO : Severity.WARN,
                "node " + lost.node().name(),
                "it "
                        + lost.loss().text()
                        + (expected
                                ? ". With appendonly no, every crash loses writes"
                                : copies(lost)),
                remedy);
    }

    /// An archive gets no time, because its log may have a gap before the restart.
    private static String copies(LostWrites lost) {
        List<String> texts =
                lost.copies().stream()
                        .map(copy ->
                                copy.kind() == Copy.Kind.ARCHIVE
                                        ? "the archive in " + copy.place()
                                        : copy.text())
                        .toList();
        return texts.isEmpty() ? "" : ". Its writes may be in " + String.join(" or ", texts);
    }

    private static Remedy remedy(LostWrites lost, boolean standby) {
        Remedy accept = Remedy.clusterctl("accept-data-loss", lost.node().name());
        if (lost.loss().keptKeys() > 0) {
            return valuesLeft(lost, accept);
        }
        Optional<Remedy> load = lost.source().map(copy -> load(lost.loss(), copy, false));
        if (!lost.absent().isEmpty()) {
            return Remedy.NONE.noting(
                    Advice.of(
                            "first start "
                                    + lost.absent().getFirst().name()
                                    + ", which may have the newest copy. If it is gone for good, run ",
                            load.orElse(accept).command()));
        }
        if (standby) {
            return Remedy.clusterctl("standby status")
                    .noting(
                            Advice.of(
                                    "the standby may have the newest copy, so start its agent if that is down; only if the standby has none, run ",
                                    load.orElse(accept).command()));
        }
        return load.map(command ->
                        command.noting(
                                Advice.of(
                                        "this adds the missing keys, also those that were deleted since, and keeps all others; to do without them, run ",
                                        accept.command())))
                .orElse(
                        accept.noting(
                                Advice.of(
                                        "this gives the lost writes up, and ends this finding. The node knows of no backup that has them; if you have one, first run ",
                                        restore(lost.loss(), "PLACE/NAME", false).command())));
    }

    /// Only the operator knows which value is right, and a second load of all keys would bring back deleted ones.
    private static Remedy valuesLeft(LostWrites lost, Remedy accept) {
        return lost.source()
                .map(copy -> load(lost.loss(), copy, true))
                .orElse(restore(lost.loss(), "PLACE/NAME", true))
                .with("--match", "PATTERN", "--dry-run")
                .noting(
                        Advice.of(
                                "the cluster now has every key of the copy, but "
                                        + lost.loss().keptKeys()
                                        + " of them kept their present values, which may lack lost updates."
                                        + " Without --dry-run, this takes the copy's values of the matching keys, and loses any later writes to them."
                                        + " When you have what you need, end this finding with ",
                                accept.command()));
    }

    /// @param replace whether keys that exist get the copy's values
    private static Remedy load(RestartLoss loss, Copy copy, boolean replace) {
        return switch (copy.kind()) {
            case SET_ASIDE -> {
                Remedy merge = Remedy.clusterctl("set-aside merge", copy.place(), copy.name());
                yield replace ? merge.with("--replace") : merge;
            }
            case ARCHIVE ->
                    restore(loss, copy.place(), replace)
                            .with(
                                    "--to-time",
                                    Instant.ofEpochMilli(loss.restartMs()).toString(),
                                    "--or-earlier");
            case BACKUP -> restore(loss, copy.place(), replace);
            case LAST_SIZE, NODE, LOST_NODE, STANDBY ->
                    throw new IllegalArgumentException("no load reads a " + copy.kind());
        };
    }

    private static Remedy restore(RestartLoss loss, String place, boolean replace) {
        return Remedy.clusterctl("restore", place)
                .with(
                        "--slots",
                        loss.slots().toString().replace(' ', ','),
                        replace ? "--merge" : "--only-missing");
    }
}
