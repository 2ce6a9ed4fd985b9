// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import static dev.dunlin.cli.output.Document.map;

import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.BigKeys;
import dev.dunlin.controlplane.v1.KeySum;
import java.util.Map;

/// The sums of `big-keys` by prefix and by database, for people and for programs.
final class KeySumsView {
    private KeySumsView() {}

    /// {@return the tables, each followed by an empty line}
    static String render(BigKeys result) {
        long totalBytes =
                result.getDatabasesList().stream()
                        .mapToLong(database -> database.getSum().getMemoryBytes())
                        .sum();
        if (totalBytes == 0) {
            return "";
        }
        var prefixes = new Table("MEMORY", "SHARE", "KEYS", "PREFIX");
        result.getPrefixesList()
                .forEach(prefix ->
                        row(
                                prefixes,
                                prefix.getSum(),
                                totalBytes,
                                "  ".repeat(prefix.getDepth())
                                        + LoadView.name(prefix.getPrefix())
                                        + (prefix.getPrecedesDigit() ? "[0-9]*" : "*")));
        if (result.getOtherKeys().getKeys() > 0) {
            row(prefixes, result.getOtherKeys(), totalBytes, "(other keys)");
        }
        var databases = new Table("MEMORY", "SHARE", "KEYS", "DB");
        result.getDatabasesList()
                .forEach(database ->
                        row(databases, database.getSum(), totalBytes, database.getDatabase()));
        return prefixes.render() + "\n" + databases.render() + "\n";
    }

    private static void row(Table table, KeySum sum, long totalBytes, Object name) {
        table.row(
                Words.bytes(sum.getMemoryBytes()),
                Words.percent((double) sum.getMemoryBytes() / totalBytes),
                sum.getKeys(),
                sum.getEstimated() ? name + " (estimated)" : name);
    }

    /// {@return lines that say what is estimated or unavailable}
    static String notes(BigKeys result) {
        if (!result.hasOtherKeys()) {
            return "Sums by prefix and by database are unavailable, because the control plane is older.\n";
        }
        boolean estimated =
                result.getPrefixesList().stream()
                        .anyMatch(prefix -> prefix.getSum().getEstimated());
        return "Sizes are those of MEMORY USAGE, which estimates large collections from a sample.\n"
                + (estimated
                        ? "There were too many prefixes to count all, so an estimated prefix may have more keys.\n"
                        : "");
    }

    static Map<String, Object> status(BigKeys result) {
        return map(
                "prefixes",
                result.getPrefixesList().stream()
                        .map(prefix ->
                                with(
                                        map(
                                                "prefix",
                                                Document.bytes(prefix.getPrefix()),
                                                "precedesDigit",
                                                prefix.getPrecedesDigit(),
                                                "depth",
                                                prefix.getDepth()),
                                        prefix.getSum()))
                        .toList(),
                "otherKeys",
                with(map(), result.getOtherKeys()),
                "databases",
                result.getDatabasesList().stream()
                        .map(database ->
                                with(map("database", database.getDatabase()), database.getSum()))
                        .toList());
    }

    private static Map<String, Object> with(Map<String, Object> row, KeySum sum) {
        row.putAll(
                map(
                        "keys",
                        sum.getKeys(),
                        "memoryBytes",
                        sum.getMemoryBytes(),
                        "estimated",
                        sum.getEstimated()));
        return row;
    }
}
