// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The text and the document of a [Preview]. Pure.
///
/// @param address that of a node of the target
/// @param advisesBackup whether values that the load replaces are gone, unless the user saves them
record PreviewView(
        LoadSource source,
        ClusterTag target,
        String address,
        KeyChanges changes,
        boolean advisesBackup,
        Instant now) {
    private static final String BACKUP_PLACE = "before-load";
    private static final int ID_DIGITS = 8;

    Advice text() {
        KeyChanges.Difference keys = changes.keys();
        var text =
                new StringBuilder()
                        .append(line("Source", side(source.name(), source.cluster())))
                        .append(
                                line(
                                        "Data of",
                                        time().map(this::withAge).orElse("an unknown time")))
                        .append(line("Target", side(address, target)))
                        .append(line("Before", named(changes.before())))
                        .append(line("Add", named(keys.added())))
                        .append(line("Overwrite", named(keys.overwritten())))
                        .append(line("Delete", named(keys.deleted())))
                        .append(keys.kept().count() == 0 ? "" : line("Keep", named(keys.kept())))
                        .append(line("After", named(changes.after())))
                        .append(
                                changes.writtenLater().isNone()
                                        ? ""
                                        : line(
                                                "Lose",
                                                "the later writes to "
                                                        + named(changes.writtenLater())));
        warnings().forEach(warning -> text.append("warning: ").append(warning).append('\n'));
        return Advice.of(
                text.toString().stripTrailing(),
                backup().map(command -> Advice.of("\nTo save the target first:\n  ", command))
                        .orElse(Advice.of()));
    }

    Map<String, Object> document() {
        Map<String, Object> from = Document.map("kind", word(source.kind()), "name", source.name());
        time().ifPresent(time ->
                from.putAll(Document.map("time", time.toString(), "lagMs", ageMs(time))));
        Map<String, Object> to = Document.map("name", address);
        changes.copiedUntil().ifPresent(time -> to.put("copiedUntil", time.toString()));
        return Document.map(
                "source", Document.withCluster(from, source.cluster()),
                "target", Document.withCluster(to, target),
                "keysBefore", document(changes.before()),
                "added", document(changes.keys().added()),
                "overwritten", document(changes.keys().overwritten()),
                "deleted", document(changes.keys().deleted()),
                "kept", document(changes.keys().kept()),
                "writtenLater", document(changes.writtenLater()),
                "keysAfter", document(changes.after()),
                "warnings", warnings(),
                "backupArguments", backup().<Object>map(command -> command).orElse(List.of()));
    }

    private static Map<String, Object> document(KeyCount keys) {
        Map<String, Object> document =
                Document.map(
                        "count",
                        keys.count(),
                        "accuracy",
                        word(keys.accuracy()),
                        "names",
                        keys.names());
        if (keys.accuracy() == KeyCount.Accuracy.UNKNOWN) {
            document.remove("count");
        }
        return document;
    }

    /// {@return the line that ends a load, with the keys that it deletes one by one}
    String withDeletions(String line, boolean dryRun) {
        KeyCount deleted = changes.keys().deleted();
        return changes.replaces() || deleted.count() == 0
                ? line
                : line.stripTrailing()
                        + (dryRun ? "; would delete " : "; deleted ")
                        + number(deleted)
                        + "\n";
    }

    /// {@return what the user agrees to}
    String action() {
        if (changes.replaces()) {
            return "Delete "
                    + number(changes.before())
                    + " of the target, and load "
                    + number(changes.after());
        }
        KeyChanges.Difference keys = changes.keys();
        return "Add "
                + number(keys.added())
                + (keys.overwritten().isNone() ? "" : ", overwrite " + number(keys.overwritten()))
                + (keys.deleted().isNone() ? "" : ", delete " + number(keys.deleted()));
    }

    /// {@return whether it adds keys from a copy of another cluster to the target's own}
    boolean mixesClusters() {
        return isOlderCopy()
                && source.cluster().mismatch(target).isPresent()
                && !changes.before().isNone()
                && !changes.keys().added().isNone();
    }

    private boolean isOlderCopy() {
        return EnumSet.of(
                        LoadSource.Kind.BACKUP, LoadSource.Kind.ARCHIVE, LoadSource.Kind.SET_ASIDE)
                .contains(source.kind());
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (source.kind() == LoadSource.Kind.FOLLOWED_SERVER && !changes.replaces()) {
            warnings.add(
                    "later writes of the source are not counted, and may change any key of the target");
        }
        // The server of an import is always another one.
        if (isOlderCopy()) {
            source.cluster().mismatch(target).ifPresent(text -> warnings.add("the source " + text));
        }
        if (isOlderCopy() && !changes.replaces() && !changes.keys().added().isNone()) {
            warnings.add(
                    "the added keys include any that were deleted or renamed on purpose since");
        }
        if (source.kind() == LoadSource.Kind.SET_ASIDE && changes.keys().kept().count() > 0) {
            warnings.add(
                    "values are not compared: the copy may have updates of the kept keys that the cluster has lost; --replace with --match PATTERN takes the copy's values");
        }
        if (source.kind() == LoadSource.Kind.ARCHIVE
                && (changes.flushed().count() > 0 || loadsNothing())) {
            warnings.add(
                    (changes.flushed().count() > 0
                                    ? "a flush or an empty restart has deleted "
                                            + number(changes.flushed())
                                            + " before this time"
                                    : "the archive has no such key at this time")
                            + "; to get lost keys back, restore an earlier time, which the command history finds");
        }
        if (backup().isPresent()) {
            warnings.add(
                    changes.copiedUntil()
                            .map(time ->
                                    "the target's own archive and backups end at "
                                            + withAge(time)
                                            + "; any later writes that this replaces are in no copy")
                            .orElse(
                                    "the data that this replaces is in no copy that the target knows of"));
        }
        return warnings;
    }

    private boolean loadsNothing() {
        KeyChanges.Difference keys = changes.keys();
        return changes.replaces()
                ? changes.after().count() == 0
                : keys.added().isNone() && keys.kept().isNone() && !changes.mayLoseValues();
    }

    /// In the source's own location, the new backup would be the one that the next attempt restores. So would that of another
    /// cluster in a shared location.
    private Optional<AdvisedCommand> backup() {
        if (!advisesBackup
                || changes.held()
                || !changes.mayLoseValues()
                || changes.equals(KeyChanges.UNKNOWN)) {
            return Optional.empty();
        }
        String place =
                BACKUP_PLACE + (target.isKnown() ? "-" + target.id().substring(0, ID_DIGITS) : "");
        return Optional.of(
                clusterctl("backup", place + (source.name().contains(place + "/") ? "-2" : "")));
    }

    private Optional<Instant> time() {
        return source.kind() == LoadSource.Kind.FILE || source.kind() == LoadSource.Kind.SET_ASIDE
                ? source.time().or(changes::savedAt)
                : source.time();
    }

    private long ageMs(Instant time) {
        return Math.max(0, Duration.between(time, now).toMillis());
    }

    private String withAge(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS)
                + ", "
                + Words.duration(ageMs(time) / 1e3)
                + " ago";
    }

    private static String side(String name, ClusterTag cluster) {
        return Words.printable(name)
                + (cluster.isKnown()
                        ? ", of the cluster " + cluster.label()
                        : ", without a cluster id");
    }

    private static String line(String label, String text) {
        return "%-11s %s\n".formatted(label + ":", text);
    }

    static String number(KeyCount keys) {
        return switch (keys.accuracy()) {
            case EXACT -> Words.count(keys.count(), "key");
            case ESTIMATE -> "about " + Words.count(keys.count(), "key");
            case UNKNOWN -> "an unknown number of keys";
        };
    }

    private static String named(KeyCount keys) {
        if (keys.accuracy() == KeyCount.Accuracy.UNKNOWN) {
            return "unknown";
        }
        return keys.names().isEmpty()
                ? number(keys)
                : number(keys)
                        + ": "
                        + String.join(", ", keys.names())
                        + (keys.count() > keys.names().size() ? ", ..." : "");
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
