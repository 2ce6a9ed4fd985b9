// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.UserCounters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The counters of a node's users at one moment.
///
/// @param unavailable why there are none, in the same words for every node; else empty
record UserReading(long atNs, Map<String, UserCounters> users, String unavailable) {
    static UserReading of(Map<String, String> info, long atNs) {
        var users = new HashMap<String, UserCounters>();
        UserCounters.of(info).forEach(user -> users.put(user.name(), user));
        String unavailable =
                switch (info.getOrDefault(UserCounters.VISIBLE_FIELD, "")) {
                    case "1" -> "";
                    case "0" -> "the nodes' user lacks +" + UserCounters.PERMISSION;
                    default -> "Redis, Valkey and Dunlin up to 1.3.0 do not count by user";
                };
        return new UserReading(atNs, users, unavailable);
    }

    ShardUsage.Users since(UserReading before) {
        String reason = unavailable.isEmpty() ? before.unavailable : unavailable;
        if (!reason.isEmpty()) {
            return new ShardUsage.Users(List.of(), reason);
        }
        double seconds = Math.max(1, atNs - before.atNs) / 1e9;
        return new ShardUsage.Users(
                users.values().stream()
                        .map(user -> UserUsage.between(before.of(user.name()), user, seconds))
                        .filter(usage -> !usage.isIdle())
                        .toList(),
                "");
    }

    private UserCounters of(String name) {
        return users.getOrDefault(name, UserCounters.none(name));
    }
}
