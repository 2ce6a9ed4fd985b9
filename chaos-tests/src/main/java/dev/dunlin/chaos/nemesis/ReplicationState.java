// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import java.util.HashMap;
import java.util.Map;

/// What INFO says about the replication of one node. Pure.
///
/// @param linked whether it is a replica whose link is up
/// @param history its replication id
record ReplicationState(boolean primary, boolean linked, String history, long offset) {
    static ReplicationState parse(String info) {
        Map<String, String> fields = new HashMap<>();
        info.lines()
                .map(line -> line.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(pair[0], pair[1].strip()));
        return new ReplicationState(
                "master".equals(fields.get("role")),
                "up".equals(fields.get("master_link_status")),
                fields.getOrDefault("master_replid", ""),
                Long.parseLong(
                        fields.getOrDefault(
                                "slave_repl_offset",
                                fields.getOrDefault("master_repl_offset", "0"))));
    }

    /// {@return whether this node is in sync and has all the data that another node had at an earlier moment}
    boolean covers(ReplicationState earlier) {
        return (primary ? earlier.linked : linked)
                && history.equals(earlier.history)
                && offset >= earlier.offset;
    }
}
