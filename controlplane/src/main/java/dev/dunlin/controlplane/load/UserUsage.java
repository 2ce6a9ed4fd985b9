// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.UserCounters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// What the clients of one ACL user use. Rates are per second.
///
/// @param name one character for each byte
/// @param cpu the execution time of its commands, as a share of one core
public record UserUsage(
        String name, double commands, double cpu, double bytesIn, double bytesOut, double denials) {
    /// {@return the rates between two readings} If a counter has fallen, all were reset or the user was created again, so they count from 0.
    static UserUsage between(UserCounters before, UserCounters after, double seconds) {
        boolean reset =
                after.commands() < before.commands()
                        || after.microseconds() < before.microseconds()
                        || after.bytesIn() < before.bytesIn()
                        || after.bytesOut() < before.bytesOut()
                        || after.denials() < before.denials();
        UserCounters from = reset ? UserCounters.none(after.name()) : before;
        return new UserUsage(
                after.name(),
                (after.commands() - from.commands()) / seconds,
                (after.microseconds() - from.microseconds()) / 1e6 / seconds,
                (after.bytesIn() - from.bytesIn()) / seconds,
                (after.bytesOut() - from.bytesOut()) / seconds,
                (after.denials() - from.denials()) / seconds);
    }

    /// {@return the sums over all nodes, the user with most CPU time first}
    public static List<UserUsage> of(List<ShardUsage> shards) {
        var sums = new TreeMap<String, UserUsage>();
        shards.stream()
                .flatMap(shard -> shard.users().values().stream())
                .flatMap(users -> users.active().stream())
                .forEach(user -> sums.merge(user.name, user, UserUsage::plus));
        return sums.values().stream()
                .sorted(Comparator.comparingDouble(UserUsage::cpu).reversed())
                .toList();
    }

    /// {@return a sentence for each reason why nodes are missing from the sums}
    public static List<String> unavailable(List<ShardUsage> shards) {
        var byReason = new TreeMap<String, List<String>>();
        var nodes = new TreeMap<HostPort, ShardUsage.Users>();
        shards.forEach(shard -> nodes.putAll(shard.users()));
        nodes.forEach((node, users) -> {
            if (!users.unavailable().isEmpty()) {
                byReason.computeIfAbsent(users.unavailable(), _ -> new ArrayList<>())
                        .add(node.toString());
            }
        });
        return byReason.entrySet().stream()
                .map(entry ->
                        "the load by user is unavailable"
                                + where(entry.getValue(), nodes.size())
                                + ": "
                                + entry.getKey())
                .toList();
    }

    private static String where(List<String> nodes, int all) {
        if (nodes.size() == all) {
            return "";
        }
        int more = nodes.size() - 1;
        return " for " + nodes.getFirst() + (more == 0 ? "" : " and " + more + " more");
    }

    boolean isIdle() {
        return commands + cpu + bytesIn + bytesOut + denials == 0;
    }

    private UserUsage plus(UserUsage other) {
        return new UserUsage(
                name,
                commands + other.commands,
                cpu + other.cpu,
                bytesIn + other.bytesIn,
                bytesOut + other.bytesOut,
                denials + other.denials);
    }
}
