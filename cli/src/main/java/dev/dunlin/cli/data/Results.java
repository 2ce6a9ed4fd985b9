// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.Backup;
import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.archive.ArchiveIndex;
import dev.dunlin.backup.archive.ArchiveSurvey;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.FilteredKeys;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Plan;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What `backup`, `restore` and `import` print at their end.
public final class Results {
    /// One result, as text and as a document.
    ///
    /// @param document its values may be [Advice]
    public record Result(Advice table, Map<String, Object> document) {
        public Result(String text, Map<String, Object> document) {
            this(Advice.of(text), document);
        }

        public String text() {
            return table.text();
        }
    }

    private static final String KEEP_TARGET =
            "if clients have switched to it, keep it, because only it has their writes";

    private Results() {}

    public static Result made(
            Backup.Made made, List<String> deleted, List<Advice> warnings, double seconds)
            throws IOException {
        StoredBackup backup = made.stored();
        var text =
                new StringBuilder(
                        "Backed up %s of %s (%s) in %s%s to %s\n"
                                .formatted(
                                        Words.count(made.keys(), "key"),
                                        Words.count(backup.shards(), "shard"),
                                        Words.bytes(backup.bytes()),
                                        Words.duration(seconds),
                                        backup.cluster().isKnown()
                                                ? " from the cluster " + backup.cluster().label()
                                                : "",
                                        backup.address()));
        if (backup.isNamedPartial()) {
            text.append("The backup is partial: it lacks the slots ")
                    .append(backup.missingSlots())
                    .append('\n');
        }
        deleted.forEach(name -> text.append("Deleted ").append(name).append('\n'));
        return new Result(
                text.toString(),
                document(
                        backup,
                        Map.of(
                                "keys",
                                made.keys(),
                                "seconds",
                                seconds,
                                "deleted",
                                deleted,
                                "warnings",
                                warnings)));
    }

    public static Result verified(StoredBackup backup) throws IOException {
        return new Result(
                backup.address() + " is intact\n", document(backup, Map.of("verified", true)));
    }

    public static Result verified(StoredBackup newest, ArchiveSurvey.Intact archive)
            throws IOException {
        Result backup = verified(newest);
        var document = new LinkedHashMap<>(backup.document());
        document.put(
                "archive", Document.map("bases", archive.bases(), "segments", archive.segments()));
        String text =
                "The archive is intact: %s and %s of the log\n"
                        .formatted(
                                Words.count(archive.bases(), "base backup"),
                                Words.count(archive.segments(), "segment"));
        return withArchive(
                new Result(backup.text() + text, document),
                Optional.of(archive.restorable()),
                true);
    }

    public static Result list(Map<StoredBackup, StoredBackup.State> backups) throws IOException {
        var table = new Table("NAME", "STATE", "SHARDS", "SIZE", "CLUSTER");
        List<Map<String, Object>> documents = new ArrayList<>();
        for (var entry : backups.entrySet()) {
            StoredBackup backup = entry.getKey();
            StoredBackup.State state = entry.getValue();
            ClusterTag cluster = backup.cluster();
            String word = state.name().toLowerCase(Locale.ROOT);
            boolean partial = state == StoredBackup.State.COMPLETE && backup.isNamedPartial();
            table.row(
                    backup.name(),
                    partial ? "partial" : word,
                    backup.shards(),
                    Words.bytes(backup.bytes()),
                    cluster.isKnown() ? cluster.label() : "-");
            documents.add(
                    document(
                            backup,
                            Map.of(
                                    "state",
                                    word,
                                    "complete",
                                    state == StoredBackup.State.COMPLETE)));
        }
        return new Result(
                table.isEmpty() ? "No backups\n" : table.render(),
                Document.list("BackupList", documents));
    }

    /// {@return the result, followed by the times that an archive can restore}
    ///
    /// @param restorable empty without an archive
    /// @param verified whether this command has read all objects that those times need
    public static Result withArchive(
            Result result, Optional<List<ArchiveIndex.Interval>> restorable, boolean verified) {
        if (restorable.isEmpty()) {
            return result;
        }
        var table = new Table("RESTORABLE FROM", "TO", "LENGTH", "CHECKSUMS");
        List<Map<String, Object>> intervals = new ArrayList<>();
        for (ArchiveIndex.Interval interval : restorable.get()) {
            Instant from = Instant.ofEpochMilli(interval.fromMs());
            Instant to = Instant.ofEpochMilli(interval.untilMs() - 1);
            table.row(
                    from,
                    to,
                    Words.duration((interval.untilMs() - interval.fromMs()) / 1e3),
                    verified ? "intact" : "not verified");
            intervals.add(Document.map("from", from.toString(), "to", to.toString()));
        }
        var document = new LinkedHashMap<>(result.document());
        document.put("restorable", intervals);
        document.put("restorableVerified", verified);
        return new Result(
                result.text()
                        + "\n"
                        + (table.isEmpty()
                                ? "The archive can restore no time yet\n"
                                : table.render()),
                document);
    }

    /// {@return a result that is one line for people}
    public static Result line(String kind, String text) {
        return new Result(text + "\n", Document.of(kind));
    }

    private static Map<String, Object> document(StoredBackup backup, Map<String, Object> more)
            throws IOException {
        var status = new TreeMap<String, Object>();
        status.putAll(
                Map.of(
                        "address",
                        backup.address(),
                        "complete",
                        backup.isComplete(),
                        "partial",
                        backup.isNamedPartial(),
                        "shards",
                        backup.shards(),
                        "bytes",
                        backup.bytes()));
        status.putAll(more);
        var document = Document.of("Backup");
        document.put(
                "metadata",
                Document.withCluster(Document.map("name", backup.name()), backup.cluster()));
        document.put("status", status);
        return document;
    }

    /// @param kind `Restore` or `Import`
    public static Result loaded(
            String kind, List<String> sources, boolean dryRun, LoadCounts tally, double seconds) {
        long commands = tally.commands().sum();
        long expired = tally.expired().sum();
        long skipped = tally.skipped().sum();
        FilteredKeys filtered = tally.filtered();
        long otherwiseSkipped = skipped - filtered.count();
        long kept = tally.kept().sum();
        List<String> written = new ArrayList<>();
        // Only the keys of snapshots are counted, and an append-only file may have none.
        if (tally.keys().sum() > 0 || commands == 0) {
            written.add(Words.count(tally.keys().sum(), "key"));
        }
        if (commands > 0) {
            written.add(Words.count(commands, "command"));
        }
        String text =
                (dryRun ? "Would write " : "Wrote ")
                        + String.join(" and ", written)
                        + " from "
                        + String.join(", ", sources)
                        + (dryRun ? "" : " in " + Words.duration(seconds))
                        + (expired == 0 ? "" : "; " + Words.count(expired, "key") + " had expired")
                        + (kept == 0
                                ? ""
                                : "; "
                                        + Words.count(kept, "key")
                                        + " of the target stayed unchanged")
                        + (otherwiseSkipped == 0 ? "" : "; " + otherwiseSkipped + " left out")
                        + (filtered.count() == 0
                                ? ""
                                : "; "
                                        + (filtered.isExact() ? "" : "at least ")
                                        + filtered.count()
                                        + " left out by name")
                        + "\n";
        var document = Document.of(kind);
        document.put("spec", new TreeMap<>(Map.of("sources", sources, "dryRun", dryRun)));
        document.put(
                "status",
                new TreeMap<>(
                        Map.of(
                                "keys",
                                tally.keys().sum(),
                                "commands",
                                commands,
                                "expired",
                                expired,
                                "skipped",
                                skipped,
                                "filtered",
                                filtered.count(),
                                "filteredExact",
                                filtered.isExact(),
                                "seconds",
                                seconds)));
        return new Result(text, document);
    }

    /// {@return the result of a copy, whose status also says whether that is exact}
    static Result withVerdict(Result result, CopyVerdict verdict) {
        var status =
                new LinkedHashMap<Object, Object>(
                        (Map<?, ?>) Objects.requireNonNull(result.document().get("status")));
        status.put("verdict", verdict.grade().name().toLowerCase(Locale.ROOT));
        status.put("leftOut", verdict.omissions().stream().map(CopyVerdict.Item::text).toList());
        status.put(
                "omissions",
                verdict.omissions().stream()
                        .map(item -> item.kind().toString())
                        .distinct()
                        .toList());
        var document = new LinkedHashMap<>(result.document());
        document.put("status", status);
        String accepted =
                verdict.omissions().stream()
                        .filter(item -> verdict.accepted().contains(item.kind()))
                        .map(item -> "As accepted, the copy lacks " + item.text() + "\n")
                        .collect(Collectors.joining());
        return new Result(Advice.of(result.table(), accepted), document);
    }

    /// {@return the result of a restore of settings and users alone}
    public static Result configured(StoredBackup backup, boolean dryRun, Plan plan) {
        var document = Document.of("Restore");
        document.put(
                "spec",
                new TreeMap<>(Map.of("sources", List.of(backup.address()), "dryRun", dryRun)));
        String what =
                plan.getStepsCount() == 0
                        ? "No setting or user to restore"
                        : (dryRun ? "Would restore" : "Restored") + " settings and users";
        return withConfiguration(
                new Result(what + " from " + backup.address() + "\n", document), plan);
    }

    /// {@return the result, whose document also has the plan for settings and users}
    public static Result withConfiguration(Result result, Plan plan) {
        var document = new LinkedHashMap<>(result.document());
        document.put("configuration", Document.of(plan));
        return new Result(result.text(), document);
    }

    public static Result timesReleased() {
        return new Result("All keys have their real expiry times\n", Document.of("Import"));
    }

    /// {@return what a failure has left behind}
    ///
    /// @param before that, as long as no data has been written
    public static Advice stateOf(Load load, String before) {
        String restart = load.merges() ? "it also has keys of its own" : "--flush starts over";
        if (load.hasOfferedSwitch()) {
            restart = KEEP_TARGET + "; otherwise start the import again";
        }
        return switch (load.state()) {
            case UNCHANGED -> Advice.of(before);
            case PARTIAL -> Advice.of("the target has a part of the data; " + restart);
            case PARTIAL_TIMES_HELD ->
                    Advice.of(
                            "the target has a part of the data, which does not expire; "
                                    + restart
                                    + ", and ",
                            clusterctl("import --release-times"),
                            " keeps it and restores its TTLs");
            case PARTIAL_SLOTS_HELD ->
                    Advice.of(
                            "the target has a part of the data, and its clients get LOADING; the same command with --flush starts over, and ",
                            clusterctl("recover --accept-data-loss"),
                            " serves the keys that it has");
            case SLOTS_HELD ->
                    Advice.of(
                            "the target has all data that was read, but nodes may still answer LOADING; ",
                            clusterctl("recover --accept-data-loss"),
                            " releases the slots with their keys");
            case TIMES_HELD ->
                    Advice.of(
                            "the target has all data that was read, but some keys do not expire until you run ",
                            clusterctl("import --release-times"));
            case COMPLETE -> Advice.of("the target has all data that was read; " + KEEP_TARGET);
        };
    }
}
