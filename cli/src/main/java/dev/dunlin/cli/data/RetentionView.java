// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.retention.Hold;
import dev.dunlin.base.retention.HoldLedger;
import dev.dunlin.base.retention.RetentionPlan;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What `backup` prints about the backups that stay.
public final class RetentionView {
    private static final String PAUSE =
            "a loss is unresolved, a node is down or the cluster is empty";

    private RetentionView() {}

    /// {@return a line for each hold, and for each that found no room}
    public static List<String> warnings(RetentionPlan plan) {
        List<String> warnings = new ArrayList<>();
        for (Hold hold : plan.ledger().holds()) {
            warnings.add(
                    hold.backup()
                            + (hold.isForOutage()
                                    ? " is held because a node is down, and may have the record of a loss: it is from before "
                                            + hold.text()
                                    : " is held until "
                                            + until(plan.ledger(), hold)
                                            + (plan.paused() ? ", and while " + PAUSE : "")
                                            + ": it is the last backup from before "
                                            + hold.text()));
        }
        for (Hold hold : plan.refused()) {
            warnings.add(
                    hold.backup()
                            + " is from before "
                            + hold.text()
                            + ", but is not held, because "
                            + hold.kind().holdsMax()
                            + " backups are held for such a reason already. Make room with --release NAME, or for a cache use --hold-days 0");
        }
        return warnings.stream().map(Words::printable).toList();
    }

    /// {@return the result of `--dry-run`}
    ///
    /// @param planned the name of the backup that was not made
    public static Results.Result preview(
            RetentionPlan plan, String planned, List<Advice> warnings) {
        var table = new Table("NAME", "ACTION", "WHY");
        List<Map<String, Object>> items = new ArrayList<>();
        for (RetentionPlan.Verdict verdict : plan.verdicts()) {
            String name = verdict.backup().name();
            String action = name.equals(planned) ? "create" : verdict.stays() ? "keep" : "delete";
            List<String> reasons = verdict.reasons().stream().map(RetentionView::word).toList();
            table.row(name, action, reasons.isEmpty() ? "-" : String.join(", ", reasons));
            items.add(Document.map("name", name, "action", action, "reasons", reasons));
        }
        var document = Document.of("RetentionPlan");
        document.put("status", Document.map("backups", items, "warnings", warnings));
        String text =
                table.render()
                        + "Would delete "
                        + Words.count(plan.deleted().size(), "backup")
                        + ". Nothing was changed.\n";
        return withHoldsInDocument(new Results.Result(text, document), List.of(plan.ledger()));
    }

    /// {@return the result, followed by a table of the holds if there are any}
    public static Results.Result withHolds(Results.Result result, List<HoldLedger> ledgers) {
        var table = new Table("HELD", "UNTIL", "FROM BEFORE");
        for (HoldLedger ledger : ledgers) {
            for (Hold hold : ledger.holds()) {
                table.row(
                        hold.backup(),
                        hold.isForOutage() ? "all nodes answer" : until(ledger, hold),
                        hold.text());
            }
        }
        return withHoldsInDocument(
                new Results.Result(
                        result.text() + (table.isEmpty() ? "" : "\n" + table.render()),
                        result.document()),
                ledgers);
    }

    public static Results.Result withHoldsInDocument(
            Results.Result result, List<HoldLedger> ledgers) {
        List<Map<String, Object>> holds = new ArrayList<>();
        for (HoldLedger ledger : ledgers) {
            for (Hold hold : ledger.holds()) {
                var fields =
                        Document.map(
                                "name",
                                hold.backup(),
                                "kind",
                                word(hold.kind()),
                                "cause",
                                hold.text());
                if (!hold.isForOutage()) {
                    fields.put("until", until(ledger, hold));
                }
                holds.add(fields);
            }
        }
        var document = new LinkedHashMap<>(result.document());
        document.put("holds", holds);
        return new Results.Result(result.text(), document);
    }

    private static String until(HoldLedger ledger, Hold hold) {
        return Instant.ofEpochMilli(ledger.untilMs(hold))
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
