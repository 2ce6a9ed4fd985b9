// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import static dev.dunlin.cli.output.Document.map;
import static dev.dunlin.cli.output.Document.rounded;

import com.google.protobuf.ByteString;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.BigKeys;
import dev.dunlin.controlplane.v1.ClusterLoad;
import dev.dunlin.controlplane.v1.HotKey;
import dev.dunlin.controlplane.v1.ShardLoad;
import dev.dunlin.controlplane.v1.SlotLoad;
import dev.dunlin.controlplane.v1.Usage;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The load of users, shards, slots and keys, for people and for programs.
public final class LoadView {
    private static final int BAR_WIDTH = 10;
    private static final int KEY_CHARS_MAX = 60;

    private LoadView() {}

    public static String render(ClusterLoad load) {
        double commands =
                load.getShardsList().stream()
                        .mapToDouble(shard -> shard.getUsage().getCommands())
                        .sum();
        double busiest =
                load.getShardsList().stream()
                        .mapToDouble(shard -> shard.getUsage().getCommands())
                        .max()
                        .orElse(0);
        var shards =
                new Table(
                        "SHARD", "SLOTS", "OPS/S", "", "CPU", "IN/S", "OUT/S", "DATA", "OVERHEAD");
        for (ShardLoad shard : load.getShardsList()) {
            Usage usage = shard.getUsage();
            if (usage.equals(Usage.getDefaultInstance()) && !shard.getProblem().isEmpty()) {
                // Zeros would say that a node is idle when it is too busy to answer.
                shards.row(
                        shard.getPrimaryAddress(),
                        shard.getSlotCount(),
                        "?",
                        "",
                        "?",
                        "?",
                        "?",
                        "?",
                        "?");
                continue;
            }
            long overheadBytes = Math.max(0, usage.getMemoryBytes() - shard.getDataBytes());
            shards.row(
                    shard.getPrimaryAddress(),
                    shard.getSlotCount(),
                    Math.round(usage.getCommands()),
                    "#"
                            .repeat(
                                    (int)
                                            Math.round(
                                                    BAR_WIDTH
                                                            * usage.getCommands()
                                                            / Math.max(1, busiest))),
                    Words.percent(usage.getCpu()),
                    rate(usage.getBytesIn()),
                    rate(usage.getBytesOut()),
                    shard.hasDataBytes() ? Words.bytes(shard.getDataBytes()) : "-",
                    shard.hasDataBytes() ? Words.bytes(overheadBytes) : "-");
        }
        var slots =
                new Table(
                        "SLOT", "SHARD", "OPS/S", "SHARE", "CPU", "IN/S", "OUT/S", "KEYS",
                        "MEMORY");
        for (SlotLoad slot : load.getSlotsList()) {
            Usage usage = slot.getUsage();
            slots.row(
                    slot.getSlot(),
                    slot.getPrimaryAddress(),
                    Math.round(usage.getCommands()),
                    Words.percent(Math.min(1, usage.getCommands() / Math.max(1, commands))),
                    Words.percent(usage.getCpu()),
                    rate(usage.getBytesIn()),
                    rate(usage.getBytesOut()),
                    usage.getKeys(),
                    Words.bytes(usage.getMemoryBytes()));
        }
        var keys = new Table("SLOT", "SHARD", "CPU", "BYTES/S", "KEY");
        load.getKeysList()
                .forEach(key ->
                        keys.row(
                                key.getSlot(),
                                key.getPrimaryAddress(),
                                key.hasCpu() ? Words.percent(key.getCpu()) : "-",
                                key.hasBytes() ? rate(key.getBytes()) : "-",
                                name(key.getKey())));
        String users = UserLoadView.render(load.getUsers());
        return (users.isEmpty() ? "" : users + "\n")
                + Stream.of(shards, slots, keys)
                        .filter(table -> !table.isEmpty())
                        .map(Table::render)
                        .collect(Collectors.joining("\n"))
                + load.getShardsList().stream()
                        .map(ShardLoad::getProblem)
                        .filter(problem -> !problem.isEmpty())
                        .distinct()
                        .map(problem -> "Warning: " + Words.printable(problem) + "\n")
                        .collect(Collectors.joining());
    }

    static String rate(double bytes) {
        return Words.bytes(Math.round(bytes));
    }

    static String name(ByteString key) {
        String text = Words.key(key);
        return text.length() <= KEY_CHARS_MAX ? text : text.substring(0, KEY_CHARS_MAX - 3) + "...";
    }

    public static Map<String, Object> document(ClusterLoad load) {
        var document = Document.of("ClusterLoad");
        document.put("spec", map("windowMs", load.getWindowMs()));
        var status =
                map(
                        "shards", load.getShardsList().stream().map(LoadView::shard).toList(),
                        "slots", load.getSlotsList().stream().map(LoadView::slot).toList(),
                        "keys", load.getKeysList().stream().map(LoadView::hotKey).toList());
        if (load.hasUsers()) {
            status.putAll(UserLoadView.status(load.getUsers()));
        }
        document.put("status", status);
        return document;
    }

    private static Map<String, Object> shard(ShardLoad shard) {
        var row =
                with(
                        map(
                                "primary", shard.getPrimaryAddress(),
                                "slotCount", shard.getSlotCount(),
                                "problem", shard.getProblem()),
                        shard.getUsage());
        if (shard.hasDataBytes()) {
            row.put("dataBytes", shard.getDataBytes());
        }
        return row;
    }

    private static Map<String, Object> slot(SlotLoad slot) {
        return with(
                map("slot", slot.getSlot(), "primary", slot.getPrimaryAddress()), slot.getUsage());
    }

    private static Map<String, Object> with(Map<String, Object> row, Usage usage) {
        row.putAll(
                map(
                        "opsPerSecond",
                        rounded(usage.getCommands()),
                        "cpu",
                        usage.getCpu(),
                        "bytesInPerSecond",
                        rounded(usage.getBytesIn()),
                        "bytesOutPerSecond",
                        rounded(usage.getBytesOut()),
                        "keys",
                        usage.getKeys(),
                        "memoryBytes",
                        usage.getMemoryBytes()));
        return row;
    }

    private static Map<String, Object> hotKey(HotKey key) {
        var row =
                map(
                        "key",
                        Document.bytes(key.getKey()),
                        "slot",
                        key.getSlot(),
                        "primary",
                        key.getPrimaryAddress());
        if (key.hasCpu()) {
            row.put("cpu", key.getCpu());
        }
        if (key.hasBytes()) {
            row.put("bytesPerSecond", rounded(key.getBytes()));
        }
        return row;
    }

    public static String render(BigKeys result) {
        var table = new Table("MEMORY", "TYPE", "SLOT", "SHARD", "DB", "KEY");
        result.getKeysList()
                .forEach(key ->
                        table.row(
                                Words.bytes(key.getMemoryBytes()),
                                key.getType(),
                                key.getSlot(),
                                key.getPrimaryAddress(),
                                key.getDatabase(),
                                name(key.getKey())));
        boolean oneDatabase = result.getKeysList().stream().allMatch(key -> key.getDatabase() == 0);
        return KeySumsView.render(result)
                + (table.isEmpty() ? "" : (oneDatabase ? table.without("DB") : table).render())
                + "Scanned "
                + Words.count(result.getKeysScanned(), "key")
                + ".\n"
                + KeySumsView.notes(result);
    }

    public static Map<String, Object> document(BigKeys result) {
        var document =
                Document.list(
                        "BigKeyList",
                        result.getKeysList().stream()
                                .map(key ->
                                        map(
                                                "key",
                                                Document.bytes(key.getKey()),
                                                "database",
                                                key.getDatabase(),
                                                "slot",
                                                key.getSlot(),
                                                "primary",
                                                key.getPrimaryAddress(),
                                                "type",
                                                key.getType(),
                                                "memoryBytes",
                                                key.getMemoryBytes()))
                                .toList());
        document.put("metadata", map("keysScanned", result.getKeysScanned()));
        if (result.hasOtherKeys()) {
            document.put("status", KeySumsView.status(result));
        }
        return document;
    }
}
