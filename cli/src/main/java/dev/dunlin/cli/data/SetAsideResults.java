// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.setaside.CopySearch;
import dev.dunlin.backup.setaside.ListedCopy;
import dev.dunlin.cli.data.Results.Result;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/// What `set-aside` prints at its end.
public final class SetAsideResults {
    private static final int SLOTS_CHARS_MAX = 24;

    private SetAsideResults() {}

    public static Result list(CopySearch.Result found) {
        var table = new Table("NODE", "COPY", "REASON", "DATA OF", "KEYS", "SIZE", "SLOTS");
        for (ListedCopy copy : found.copies()) {
            table.row(
                    copy.node(),
                    Words.printable(copy.name()),
                    Words.printable(copy.reason()),
                    copy.dataMs() > 0 ? Words.time(copy.dataMs()) : "unknown",
                    copy.keys() < 0 ? "unknown" : Long.toString(copy.keys()),
                    Words.bytes(copy.bytes()),
                    copy.slots().length() > SLOTS_CHARS_MAX
                            ? copy.slots()
                                            .substring(
                                                    0,
                                                    copy.slots().lastIndexOf(' ', SLOTS_CHARS_MAX))
                                    + " ..."
                            : copy.slots());
        }
        Map<String, Object> document =
                new LinkedHashMap<>(
                        Document.list(
                                "SetAsideCopyList",
                                found.copies().stream().map(SetAsideResults::document).toList()));
        document.put("silentNodes", found.silent());
        return new Result(
                (table.isEmpty() ? "Nothing is set aside\n" : table.render())
                        + (found.silent().isEmpty()
                                ? ""
                                : "These nodes do not answer, and may have copies: "
                                        + String.join(", ", found.silent())
                                        + "\n"),
                document);
    }

    private static Map<String, Object> document(ListedCopy copy) {
        var document = Document.of("SetAsideCopy");
        document.put("metadata", Document.map("node", copy.node(), "name", copy.name()));
        document.put(
                "status",
                Document.map(
                        "reason", copy.reason(),
                        "setAsideTimeMs", copy.setAsideMs(),
                        "dataTimeMs", copy.dataMs(),
                        "keys", copy.keys(),
                        "bytes", copy.bytes(),
                        "slots", copy.slots()));
        return document;
    }

    /// {@return a copy in words}
    public static String text(ListedCopy copy) {
        return (copy.isMemory() ? "the memory" : Words.printable(copy.name()))
                + " of "
                + copy.node()
                + " ("
                + (copy.keys() < 0 ? "" : Words.count(copy.keys(), "key") + ", ")
                + Words.bytes(copy.bytes())
                + ")";
    }

    /// @param verb what was done to the copy, or would be
    public static Result done(
            String kind, String verb, ListedCopy copy, String rest, boolean dryRun) {
        var document = Document.of(kind);
        document.put("spec", Document.map("dryRun", dryRun, "copy", document(copy)));
        return new Result(verb + " " + text(copy) + rest + "\n", document);
    }

    public static Result fetched(ListedCopy copy, Path directory, boolean dryRun) {
        Result result =
                done(
                        "SetAsideFetch",
                        dryRun ? "Would fetch" : "Fetched",
                        copy,
                        " to " + directory,
                        dryRun);
        result.document().put("status", Document.map("directory", directory.toString()));
        return result;
    }

    /// {@return what a merge leaves out, as the end of a sentence}
    public static String leftOut(LoadCounts counts) {
        long kept = counts.kept().sum();
        long expired = counts.expired().sum();
        long skipped = counts.skipped().sum();
        return (kept == 0
                        ? ""
                        : "; left "
                                + Words.count(kept, "key")
                                + " that the cluster has, whose values may differ from the copy's")
                + (expired == 0 ? "" : "; " + Words.count(expired, "key") + " had expired")
                + (skipped == 0 ? "" : "; " + skipped + " did not match");
    }

    public static Result merged(String source, LoadCounts counts, boolean dryRun) {
        var document = Document.of("SetAsideMerge");
        document.put("spec", Document.map("dryRun", dryRun, "source", source));
        document.put(
                "status",
                Document.map(
                        "keys", counts.keys().sum(),
                        "existing", counts.kept().sum(),
                        "expired", counts.expired().sum(),
                        "skipped", counts.skipped().sum()));
        return new Result(
                (dryRun ? "Would write " : "Wrote ")
                        + Words.count(counts.keys().sum(), "key")
                        + " from "
                        + source
                        + leftOut(counts)
                        + "\n",
                document);
    }
}
