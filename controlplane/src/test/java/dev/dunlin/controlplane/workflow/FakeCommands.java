// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The commands of a Dunlin node in a [FakeCluster] that the control plane sends as plain words.
final class FakeCommands {
    private static final Reply OK = new Reply.Text("OK");

    private FakeCommands() {}

    static Reply run(FakeCluster cluster, FakeCluster.Node node, List<String> words) {
        Reply other = cluster.moreCommands.apply(node, words);
        if (other != null) {
            return other;
        }
        if (words.equals(List.of("INFO", "default"))) {
            return new Reply.Text("");
        }
        StoredConfiguration stored = node.stored;
        return switch (stored == null ? "" : words.get(0) + " " + words.get(1)) {
            case "STOREDCONFIG GET" -> new Reply.Text(Objects.requireNonNull(stored).text());
            case "STOREDCONFIG CHECK" ->
                    words.get(2).contains("invalid")
                            ? new Reply.Failed("ERR a value is not valid")
                            : preview(node, StoredConfiguration.parse(words.get(2)));
            case "STOREDCONFIG APPLY" ->
                    apply(
                            node,
                            Objects.requireNonNull(stored),
                            StoredConfiguration.parse(words.get(2)),
                            words.contains("FORCE"));
            case "CONFIG GET" ->
                    new Reply.Array(
                            node.configuration.entrySet().stream()
                                    .filter(item ->
                                            item.getKey().kind() == ConfigItem.Kind.SETTING
                                                    && words.contains(item.getKey().name()))
                                    .flatMap(item ->
                                            Stream.of(item.getKey().name(), item.getValue()))
                                    .<Reply>map(Reply.Text::new)
                                    .toList());
            case "SETASIDE SAVE" -> {
                node.setDataAside(words.get(2));
                yield OK;
            }
            case "CLUSTER SLOT-LOAD" -> slotLoad(cluster, node);
            default -> new Reply.Failed("ERR unknown command");
        };
    }

    private static Reply apply(
            FakeCluster.Node node,
            StoredConfiguration stored,
            StoredConfiguration next,
            boolean force) {
        if (next.equals(stored)) {
            return OK;
        }
        if (node.diskFull || (!force && next.version() <= stored.version())) {
            return new Reply.Failed(
                    node.diskFull
                            ? "ERR cannot write the file"
                            : "ERR this node already has another stored configuration");
        }
        for (var item : next.removedSince(stored)) {
            node.configuration.compute(
                    item, (_, _) -> next.isDeleted(item) ? null : node.ownFiles.get(item));
        }
        node.configuration.putAll(next.setSince(stored));
        node.stored = next;
        if (Stream.concat(
                        next.setSince(stored).keySet().stream(), next.removedSince(stored).stream())
                .anyMatch(item -> item.name().startsWith("append"))) {
            node.loadAofDirectives();
        }
        return OK;
    }

    private static Reply preview(FakeCluster.Node node, StoredConfiguration next) {
        var values = new TreeMap<>(node.ownFiles);
        next.deletedUsers().forEach(values::remove);
        values.putAll(next.values());
        var words = new ArrayList<Reply>();
        values.forEach((item, value) -> {
            words.add(new Reply.Text(item.toString()));
            // As in Redis, a size without digits is 0.
            boolean noDigits = item.name().equals("maxmemory") && value.matches("[kmg]?b?");
            words.add(new Reply.Text(noDigits ? "0" : value));
        });
        return new Reply.Array(words);
    }

    private static Reply slotLoad(FakeCluster cluster, FakeCluster.Node node) {
        int polls = ++node.loadPolls;
        var rows = new ArrayList<Reply>();
        node.slots.forEach(slot -> {
            long commands = polls * cluster.commandsOfSlot[slot];
            long keys = node.data.keys(slot).size();
            rows.add(
                    new Reply.Array(
                            LongStream.of(
                                            slot,
                                            commands,
                                            commands,
                                            0,
                                            0,
                                            keys,
                                            keys * FakeCluster.KEY_BYTES)
                                    .<Reply>mapToObj(Reply.Whole::new)
                                    .toList()));
        });
        return new Reply.Array(rows);
    }
}
