// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.dunlin.backup.compare.Aspect;
import dev.dunlin.backup.compare.CompareOptions;
import dev.dunlin.backup.compare.Outcome;
import dev.dunlin.backup.compare.Report;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What `compare` prints at its end.
///
/// @param source null if replicas were compared with their primaries
public record ComparisonView(
        @Nullable String source,
        String copy,
        CompareOptions options,
        Report report,
        double seconds) {
    private static final int SHOWN_KEY_BYTES_MAX = 100;

    public Results.Result result() {
        return new Results.Result(text(), document());
    }

    private String text() {
        var text = new StringBuilder();
        var table = new Table("RESULT", "COPY", "DB", "TYPE", "WHAT", "KEY");
        for (Report.Finding finding : report.findings()) {
            table.row(
                    lower(finding.outcome()),
                    finding.copyNode(),
                    finding.database(),
                    finding.type(),
                    finding.reason().isEmpty() ? aspects(finding) : finding.reason(),
                    CommandText.escaped(
                            finding.keyStart().getBytes(ISO_8859_1), SHOWN_KEY_BYTES_MAX));
        }
        if (!table.isEmpty()) {
            text.append(table.render()).append('\n');
        }
        for (Report.Gap gap : report.gaps()) {
            text.append(
                    "The slots %s were not compared: %s\n"
                            .formatted(gap.slots(), Words.printable(gap.reason())));
        }
        text.append(
                "Compared %s of %s in %s.\n"
                        .formatted(
                                Words.count(report.keys(), "key"),
                                source == null
                                        ? "the primaries of " + copy + " with their replicas"
                                        : source + " with " + copy,
                                Words.duration(seconds)));
        text.append(
                "Tolerances: %d ms for TTLs, and %d s for a write to arrive.\n"
                        .formatted(options.ttlToleranceMs(), options.settle().toSeconds()));
        if (report.count(Outcome.TOLERATED) > 0) {
            text.append(
                    "Tolerated: %s, in details that Redis and Valkey do not replicate exactly.\n"
                            .formatted(Words.count(report.count(Outcome.TOLERATED), "key")));
        }
        return text.append(verdict()).append('\n').toString();
    }

    private String verdict() {
        String counts =
                "%s different, %d undecided"
                        .formatted(
                                Words.count(report.count(Outcome.DIFFERENT), "key"),
                                report.count(Outcome.UNDECIDED));
        return switch (report.verdict()) {
            case EQUAL, TOLERATED -> "EQUAL";
            case DIFFERENT ->
                    "DIFFERENT: "
                            + counts
                            + (report.stopped()
                                    ? "; it stopped at --limit, so there may be more"
                                    : "");
            case UNDECIDED ->
                    "UNDECIDED: "
                            + counts
                            + (report.gaps().isEmpty() ? "" : ", and slots that were not compared");
        };
    }

    private static String aspects(Report.Finding finding) {
        return finding.aspects().stream()
                .sorted()
                .map(ComparisonView::words)
                .collect(Collectors.joining(", "));
    }

    private static String words(Aspect aspect) {
        return switch (aspect) {
            case MISSING -> "missing in the copy";
            case EXTRA -> "only in the copy";
            case TTL -> "TTL";
            case FIELD_TTLS -> "field TTLs";
            case TOP_K_COUNTS -> "top-k counts";
            case TYPE, VALUE, GROUPS, PENDING_ENTRIES, DELIVERY_COUNTS, CONSUMERS, VECTORS ->
                    Words.kind(aspect.name());
        };
    }

    private static String lower(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }

    private Map<String, Object> document() {
        var document = Document.of("Comparison");
        document.put(
                "spec",
                Document.map(
                        "source",
                        source == null ? copy : source,
                        "copy",
                        copy,
                        "replicas",
                        source == null,
                        "ttlToleranceMs",
                        options.ttlToleranceMs(),
                        "settleSeconds",
                        options.settle().toSeconds()));
        document.put(
                "status",
                Document.map(
                        "verdict", lower(report.verdict()),
                        "keys", report.keys(),
                        "different", report.count(Outcome.DIFFERENT),
                        "undecided", report.count(Outcome.UNDECIDED),
                        "tolerated", report.count(Outcome.TOLERATED),
                        "stoppedAtLimit", report.stopped(),
                        "findings",
                                report.findings().stream().map(ComparisonView::finding).toList(),
                        "notCompared",
                                report.gaps().stream()
                                        .map(gap ->
                                                Document.map(
                                                        "slots",
                                                        gap.slots(),
                                                        "reason",
                                                        gap.reason()))
                                        .toList(),
                        "warnings", report.warnings(),
                        "seconds", seconds));
        return document;
    }

    private static Map<String, Object> finding(Report.Finding finding) {
        return Document.map(
                "result", lower(finding.outcome()),
                "database", finding.database(),
                "key", Document.bytes(ByteString.copyFrom(finding.keyStart(), ISO_8859_1)),
                "keyBytes", finding.keyBytes(),
                "type", finding.type(),
                "differences", finding.aspects().stream().sorted().map(Aspect::name).toList(),
                "reason", finding.reason(),
                "sourceNode", finding.sourceNode(),
                "copyNode", finding.copyNode());
    }
}
