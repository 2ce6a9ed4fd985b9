// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.NodeClient.MigrationStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the answer to CLUSTER GETSLOTMIGRATIONS: for each migration, the names of its fields and
/// their values in turn.
final class MigrationStatusParser {
    private MigrationStatusParser() {}

    /// {@return the migrations from and to the node, in the order of the answer}
    ///
    /// @throws IllegalArgumentException when the answer makes no sense
    static List<MigrationStatus> parse(List<Object> reply) {
        var statuses = new ArrayList<MigrationStatus>();
        for (Object entry : reply) {
            Map<String, String> fields = fields(entry);
            // A Valkey replica lists its primary's imports without naming their nodes.
            if (fields.getOrDefault("operation", "").equals("EXPORT")
                    || NodeId.parse(fields.getOrDefault("target_node", "")) != null) {
                statuses.add(status(fields));
            }
        }
        return statuses;
    }

    private static Map<String, String> fields(Object entry) {
        if (!(entry instanceof List<?> words) || words.size() % 2 != 0) {
            throw new IllegalArgumentException("not a slot migration: " + entry);
        }
        var fields = new HashMap<String, String>();
        for (int i = 0; i < words.size(); i += 2) {
            fields.put(text(words.get(i)), text(words.get(i + 1)));
        }
        return fields;
    }

    private static String text(Object word) {
        return word instanceof byte[] bytes ? new String(bytes, UTF_8) : String.valueOf(word);
    }

    private static MigrationStatus status(Map<String, String> fields) {
        String state = fields.getOrDefault("state", "");
        String message = fields.getOrDefault("message", "");
        NodeId target = NodeId.parse(fields.getOrDefault("target_node", ""));
        if (target == null) {
            throw new IllegalArgumentException("a slot migration without a target: " + fields);
        }
        return new MigrationStatus(
                SlotSet.parse(fields.getOrDefault("slot_ranges", "")),
                target,
                switch (state) {
                    case "success" -> MigrationStatus.State.ARRIVED;
                    case "failed", "cancelled" -> MigrationStatus.State.FAILED;
                    default -> MigrationStatus.State.RUNNING;
                },
                message.isEmpty() ? state : message);
    }
}
