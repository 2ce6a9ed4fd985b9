// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.clusterbus.model.SlotSet;
import dev.dunlin.controlplane.nodeclient.NodeClient.Transfer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the answer to CLUSTER GETSLOTMIGRATIONS: for each move, the names of its fields and their values in turn.
final class Transfers {
    private Transfers() {}

    /// {@return the moves from and to the node, in the order of the answer}
    ///
    /// @throws IllegalArgumentException when the answer makes no sense
    static List<Transfer> parse(List<Object> moves) {
        var transfers = new ArrayList<Transfer>();
        for (Object move : moves) {
            Map<String, String> fields = fields(move);
            // A Valkey replica lists its primary's imports without naming their nodes.
            if (fields.getOrDefault("operation", "").equals("EXPORT")
                    || NodeId.parse(fields.getOrDefault("target_node", "")) != null) {
                transfers.add(transfer(fields));
            }
        }
        return transfers;
    }

    private static Map<String, String> fields(Object move) {
        if (!(move instanceof List<?> words) || words.size() % 2 != 0) {
            throw new IllegalArgumentException("not a slot migration: " + move);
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

    private static Transfer transfer(Map<String, String> fields) {
        String state = fields.getOrDefault("state", "");
        String message = fields.getOrDefault("message", "");
        NodeId target = NodeId.parse(fields.getOrDefault("target_node", ""));
        if (target == null) {
            throw new IllegalArgumentException("a slot migration without a target: " + fields);
        }
        return new Transfer(
                SlotSet.parse(fields.getOrDefault("slot_ranges", "")),
                target,
                switch (state) {
                    case "success" -> Transfer.State.ARRIVED;
                    case "failed", "cancelled" -> Transfer.State.FAILED;
                    default -> Transfer.State.RUNNING;
                },
                message.isEmpty() ? state : message);
    }
}
