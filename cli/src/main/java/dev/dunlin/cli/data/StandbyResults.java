// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.standby.PairStatus;
import dev.dunlin.backup.standby.RebuildAdvice;
import dev.dunlin.backup.standby.Rejoin;
import dev.dunlin.backup.standby.Switchover;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What `clusterctl standby` prints.
public final class StandbyResults {
    private static final Advice REJOINED =
            Advice.of(
                    "This cluster is the standby now. ",
                    clusterctl("standby follow"),
                    " copies the data of the active one.\n");

    private StandbyResults() {}

    /// @param other empty without `--from`, or if that cluster does not answer
    public static Results.Result status(
            PairStatus own, Optional<PairStatus> other, List<Advice> warnings) {
        var document = Document.of("Standby");
        var fields = document(own);
        if (!warnings.isEmpty()) {
            fields.put("warnings", warnings);
        }
        document.put("status", fields);
        other.ifPresent(status -> document.put("other", document(status)));
        Optional<Advice> rebuild = RebuildAdvice.of(own, other);
        return new Results.Result(
                Advice.of(
                        text("This cluster", own).stripTrailing(),
                        rebuild.or(() -> advice(own))
                                .map(next -> Advice.of("\nNext: ", next))
                                .orElse(Advice.of()),
                        warningLines(warnings),
                        "\n",
                        other.map(status ->
                                        Advice.of(
                                                "\n" + text("The other cluster", status),
                                                rebuild.isPresent() ? "" : adviceForOther(status)))
                                .orElse(Advice.of())),
                document);
    }

    /// {@return each warning, after a line break}
    public static Advice warningLines(List<Advice> warnings) {
        return Advice.of(
                warnings.stream()
                        .flatMap(warning ->
                                Stream.concat(
                                        Stream.of("\nwarning: "),
                                        warning.parts().stream()
                                                .map(part ->
                                                        part instanceof Advice.Text(String text)
                                                                ? Words.printable(text)
                                                                : part)))
                        .toArray());
    }

    /// {@return commands that are right only for the cluster of this status}
    private static Optional<Advice> advice(PairStatus status) {
        return status.isFenced()
                ? Optional.of(
                        Advice.of(
                                clusterctl("standby rejoin --from HOST:PORT"),
                                " makes it the standby; standby end makes it independent."))
                : Optional.ofNullable(status.kept()).map(kept -> kept.advice(true));
    }

    private static Advice adviceForOther(PairStatus status) {
        PairStatus.Kept kept = status.kept();
        if (kept != null) {
            return Advice.of("Next: ", kept.advice(false), "\n");
        }
        return status.isFenced()
                ? Advice.of("Next: ", clusterctl("standby status").forOtherCluster(), "\n")
                : Advice.of();
    }

    private static String text(String subject, PairStatus status) {
        if (status.isFenced()) {
            return subject
                    + " is fenced: it has no role, and refuses writes because its partner was active.\n";
        }
        if (status.waiting() != null) {
            return subject + " has no role, and waits for one.\n";
        }
        if (status.generation() == 0) {
            return subject + " is not a standby, and has no standby.\n";
        }
        var text =
                new StringBuilder(
                        subject
                                + " is "
                                + (status.isStandby() ? "the standby" : status.role())
                                + ", in generation "
                                + status.generation()
                                + ".\n");
        if (!status.partnerId().isEmpty()) {
            text.append("Its partner has the id ").append(status.partnerId()).append(".\n");
        }
        if (!status.uniform()) {
            text.append(
                    "Its shards have different roles: a switchover or a promotion has not ended.\n");
        }
        if (!status.whole()) {
            text.append("Some of its slots have no primary that serves them.\n");
        }
        var table =
                new Table(
                        "PRIMARY", "SLOTS", "ROLE", "HAS WRITES UP TO", "LAG", "INCOMPLETE SLOTS");
        status.shards()
                .forEach(shard ->
                        table.row(
                                shard.address(),
                                shard.slots(),
                                shard.role(),
                                time(shard.appliedMs()),
                                shard.lagMs() < 0 ? "-" : Words.lag(shard.lagMs()),
                                shard.incompleteCount()));
        return text
                + (status.isStandby()
                                ? table
                                : table.without("HAS WRITES UP TO", "LAG", "INCOMPLETE SLOTS"))
                        .render()
                + kept(status.kept());
    }

    private static String kept(PairStatus.@Nullable Kept kept) {
        return kept == null
                ? ""
                : """
                The slots %s get no writes, because the source may lack writes that they have.
                They keep %s, with the writes up to %s.
                """
                        .formatted(
                                kept.slots(),
                                Words.count(kept.keys(), "key"),
                                time(kept.untilMs()));
    }

    private static String time(long unixMs) {
        return unixMs == 0 ? "-" : Instant.ofEpochMilli(unixMs).toString();
    }

    private static Map<String, Object> document(PairStatus status) {
        var map =
                Document.map(
                        "role",
                        status.role(),
                        "generation",
                        status.generation(),
                        "uniform",
                        status.uniform(),
                        "whole",
                        status.whole(),
                        "incompleteSlots",
                        status.incompleteSlots());
        if (status.isFenced()) {
            map.put("fenced", true);
        }
        if (!status.clusterId().isEmpty()) {
            map.put("clusterId", status.clusterId());
        }
        if (!status.partnerId().isEmpty()) {
            map.put("partnerId", status.partnerId());
        }
        if (status.lagMs() >= 0) {
            map.put("lagSeconds", status.lagMs() / 1e3);
        }
        PairStatus.Kept kept = status.kept();
        if (kept != null) {
            map.put(
                    "kept",
                    Document.map(
                            "slots",
                            kept.slots(),
                            "keys",
                            kept.keys(),
                            "until",
                            time(kept.untilMs())));
        }
        map.put("shards", status.shards().stream().map(StandbyResults::document).toList());
        return map;
    }

    private static Map<String, Object> document(PairStatus.Shard shard) {
        var map =
                Document.map(
                        "primary",
                        shard.address(),
                        "slots",
                        shard.slots(),
                        "role",
                        shard.role(),
                        "incompleteSlots",
                        shard.incompleteSlots());
        if (shard.appliedMs() > 0) {
            map.put("appliedUntil", time(shard.appliedMs()));
        }
        if (shard.lagMs() >= 0) {
            map.put("lagSeconds", shard.lagMs() / 1e3);
        }
        return map;
    }

    public static Advice switchoverPlan(Switchover.Plan plan) {
        PairStatus standby = plan.standby();
        return Advice.of(
                """
                        Plan: switchover
                  1. The cluster of %s refuses writes.
                  2. This cluster gets its last writes. Its lag is %s.
                  3. This cluster becomes active, and the other one follows it.
                No write is lost. Clients must then connect to this cluster.\
                """
                        .formatted(
                                plan.active().shards().getFirst().address(),
                                standby.lagMs() < 0 ? "unknown" : Words.lag(standby.lagMs())),
                warningLines(plan.warnings()));
    }

    /// {@return the result of a dry run}
    public static Results.Result switchoverPlanned(List<Advice> warnings) {
        var document = Document.of("StandbyPlan");
        document.put("status", Document.map("warnings", warnings));
        return new Results.Result("Nothing was changed\n", document);
    }

    public static Results.Result switched(Switchover.Outcome outcome) {
        var document = Document.of("Switchover");
        var status = Document.map("active", outcome.active(), "generation", outcome.generation());
        if (outcome.pauseMs() >= 0) {
            status.put("pauseSeconds", outcome.pauseMs() / 1e3);
        }
        status.put("warnings", outcome.warnings());
        document.put("status", status);
        return new Results.Result(
                "The cluster of "
                        + outcome.active()
                        + " is active, in generation "
                        + outcome.generation()
                        + "."
                        + (outcome.pauseMs() < 0
                                ? ""
                                : " Writes paused for " + Words.lag(outcome.pauseMs()) + ".")
                        + "\n",
                document);
    }

    public static String promotionPlan(PairStatus status) {
        return "Plan: forced promotion\n"
                + (status.isStandby() ? missing(status) : "")
                + """
                Locks and idempotency keys may be among the missing writes, and fencing tokens may repeat.
                The old cluster is not asked. Until it hears of this promotion, it accepts writes and passes the check /active.
                So send no client there. It steps down when its own follower reaches both clusters.\
                """;
    }

    private static String missing(PairStatus status) {
        var table = new Table("PRIMARY", "SLOTS", "MAY LACK WRITES SINCE", "SLOTS THAT LACK KEYS");
        status.shards()
                .forEach(shard ->
                        table.row(
                                shard.address(),
                                shard.slots(),
                                time(shard.appliedMs()),
                                shard.incompleteSlots().isEmpty() ? "-" : shard.incompleteSlots()));
        return (status.incompleteSlots() == 0 ? table.without("SLOTS THAT LACK KEYS") : table)
                .render();
    }

    /// @param wasStandby whether this run has promoted a standby
    public static Results.Result promoted(PairStatus status, boolean wasStandby) {
        var document = Document.of("Promotion");
        document.put("status", document(status));
        return new Results.Result(
                Advice.of(
                        "This cluster is active, in generation " + status.generation() + ".\n",
                        (wasStandby
                                ? Advice.of(
                                        missing(status) + "When the old cluster is back, run ",
                                        clusterctl("standby rejoin --save PLACE").forOtherCluster(),
                                        ".\n")
                                : "")),
                document);
    }

    public static String rejoinPlan(Rejoin.Plan plan, String place) {
        String saving =
                plan.saves()
                        ? "Its data, and the writes that the other cluster has not got, are saved in "
                                + place
                        : "It has no keys, so nothing is saved";
        return """
        Plan: rejoin
          1. This cluster refuses writes.
          2. %s.
          3. It becomes the standby, and its keys are replaced by those of the other cluster.\
        """
                        .formatted(saving)
                + (plan.replaces()
                        ? "\n  4. The other cluster's former partner"
                                + (plan.formerId().isEmpty() ? "" : ", " + plan.formerId() + ",")
                                + " leaves the pair."
                        : "");
    }

    public static Results.Result rejoinedEmpty() {
        var document = Document.of("Rejoin");
        document.put("status", Document.map("keys", 0, "unshippedCommands", 0));
        return new Results.Result(REJOINED, document);
    }

    public static Results.Result rejoined(Rejoin.Outcome outcome) {
        var document = Document.of("Rejoin");
        document.put(
                "status",
                Document.map(
                        "backup",
                        outcome.backup().stored().address(),
                        "keys",
                        outcome.backup().keys(),
                        "unshippedFile",
                        outcome.unshipped(),
                        "unshippedCommands",
                        outcome.commands(),
                        "slotsWithoutLog",
                        outcome.unknownSlots()));
        return new Results.Result(
                Advice.of(
                        "Backed up "
                                + Words.count(outcome.backup().keys(), "key")
                                + " to "
                                + outcome.backup().stored().address()
                                + "\n"
                                + (outcome.unshipped().isEmpty()
                                        ? ""
                                        : "Saved "
                                                + Words.count(
                                                        outcome.commands(), "unshipped command")
                                                + " in "
                                                + outcome.unshipped()
                                                + "\n")
                                + (outcome.unknownSlots().isEmpty()
                                        ? ""
                                        : "The logs no longer have the unshipped writes of the slots "
                                                + outcome.unknownSlots()
                                                + "; only the backup has their result\n"),
                        REJOINED),
                document);
    }
}
