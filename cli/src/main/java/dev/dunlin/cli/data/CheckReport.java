// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.load.live.Survey;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of `clusterctl import --check`.
///
/// @param obstacles what would be refused or lost
/// @param facts null if only a configuration was checked
/// @param sharded whether the source is a cluster, whose applications keep to its rules
public record CheckReport(
        List<String> sources,
        List<String> obstacles,
        List<String> warnings,
        Survey.@Nullable Facts facts,
        boolean sharded) {

    /// What one node can hold.
    private static final long NODE_BYTES_MAX = 31L << 30;

    public Results.Result result() {
        var text =
                new StringBuilder(
                        "Checked "
                                + Words.printable(String.join(", ", sources))
                                + ". Nothing was written.\n");
        Map<String, Object> status = Document.map("obstacles", obstacles, "warnings", warnings);
        if (facts != null) {
            describe(facts, text, status);
        }
        list(text, "Warnings", warnings);
        list(text, "Would not carry over", obstacles);
        text.append('\n').append(conclusion()).append('\n');
        var document = Document.of("ImportCheck");
        document.put("spec", Document.map("sources", sources));
        document.put("status", status);
        return new Results.Result(text.toString(), document);
    }

    /// The check does not know the target, so a setting that it needs is a condition, and no obstacle.
    private String conclusion() {
        String found = "Found " + Words.count(obstacles.size(), "obstacle") + ".";
        if (facts == null || databasesNeeded(facts) == 1) {
            return obstacles.isEmpty() ? "No obstacle was found." : found;
        }
        return (obstacles.isEmpty() ? "The data carries over on one condition." : found)
                + " If the target is a cluster, even of one shard, start it with cluster-databases "
                + databasesNeeded(facts)
                + " or more, or import one database with --database N.";
    }

    private static long databasesNeeded(Survey.Facts data) {
        return data.databases().isEmpty() ? 1 : data.databases().last() + 1L;
    }

    private void describe(Survey.Facts data, StringBuilder text, Map<String, Object> status) {
        long mostBytes = data.memoryBytes() + data.logBytes();
        long shardsMin = Math.max(1, Math.ceilDiv(data.memoryBytes(), NODE_BYTES_MAX));
        List<String> changes = changesForShards(data);
        var sizes = new StringBuilder();
        sizes.append("\nMemory:          about ")
                .append(Words.bytes(data.memoryBytes()))
                .append(" for ")
                .append(Words.count(data.keys(), "key"))
                .append(
                        data.logBytes() == 0
                                ? ""
                                : ", and up to "
                                        + Words.bytes(mostBytes)
                                        + " with the logged writes")
                .append("\nOne shard:       ")
                .append(
                        shardsMin == 1
                                ? "fits"
                                : "does not fit: a node holds "
                                        + Words.bytes(NODE_BYTES_MAX)
                                        + ", so the data needs "
                                        + shardsMin
                                        + " shards or more")
                .append("\nSeveral shards:  ")
                .append(changes.isEmpty() ? "fit" : "fit if")
                .append('\n');
        changes.forEach(
                change -> sizes.append("  - ").append(Words.printable(change)).append('\n'));
        text.append(
                data.complete()
                        ? sizes
                        : "\nMemory:          unknown, because the data was not read to its end\n");
        status.putAll(
                Document.map(
                        "complete",
                        data.complete(),
                        "keys",
                        data.keys(),
                        "memoryBytes",
                        data.memoryBytes(),
                        "memoryBytesWithLog",
                        mostBytes,
                        "databases",
                        List.copyOf(data.databases()),
                        "fitsOneShard",
                        data.complete() && shardsMin == 1,
                        "shardsMin",
                        shardsMin,
                        "conditionsForSeveralShards",
                        changes));
    }

    private List<String> changesForShards(Survey.Facts data) {
        List<String> changes = new ArrayList<>();
        if (!sharded) {
            changes.add("your applications use cluster clients");
        }
        if (databasesNeeded(data) > 1) {
            changes.add(
                    "the cluster has cluster-databases "
                            + databasesNeeded(data)
                            + ", and its clients can select a database");
        }
        if (data.crossSlotWrites() > 0 && !sharded) {
            changes.add(
                    "keys get hash tags: "
                            + Words.count(data.crossSlotWrites(), "logged write")
                            + " had keys in several slots");
        }
        if (!data.multiKeyCommands().isEmpty() && !sharded) {
            changes.add(
                    "the keys of each of these commands are in one slot: "
                            + String.join(", ", data.multiKeyCommands()));
        }
        return changes;
    }

    private static void list(StringBuilder text, String title, List<String> items) {
        if (!items.isEmpty()) {
            text.append('\n').append(title).append(":\n");
            items.forEach(item -> text.append("  - ").append(Words.printable(item)).append('\n'));
        }
    }
}
