// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import dev.dunlin.clusterbus.model.NodeView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Derives Sentinel's events from the difference between two views. So every change of an answer has an event, whatever has caused it.
///
/// Pure.
final class SentinelEventRules {
    static final String SWITCH = "+switch-master";

    record Event(String channel, String text) {}

    /// The primary that subscribers know, as host and port.
    private @Nullable String primary;

    private boolean suspect;
    private boolean failed;

    /// Whether each replica or Sentinel is down, by the text that names it in events.
    private Map<String, Boolean> replicas = Map.of();

    private Map<String, Boolean> sentinels = Map.of();

    /// {@return the events since the last call, in Sentinel's order}
    List<Event> next(SentinelView view) {
        NodeView node = view.primary();
        if (node == null || view.host(node).isEmpty()) {
            return List.of();
        }
        List<Event> events = new ArrayList<>();
        String address = view.host(node) + " " + view.namedAsPrimary(node);
        if (!address.equals(primary)) {
            if (view.mayBeOutdated()) {
                return List.of();
            }
            // A subscriber that came before this node knew a primary needs the event too.
            String former = primary == null ? address : primary;
            events.add(new Event(SWITCH, view.name() + " " + former + " " + address));
            primary = address;
            suspect = false;
            failed = false;
            replicas = Map.of();
        }
        String shard = view.name() + " " + address;
        primaryChanges(view, node, "master " + shard, events);
        replicas = changes("+slave", replicas, replicasOf(view), shard, events);
        sentinels = changes("+sentinel", sentinels, sentinelsOf(view), shard, events);
        return events;
    }

    private void primaryChanges(SentinelView view, NodeView node, String text, List<Event> events) {
        if (suspect != view.isSuspect(node)) {
            suspect = !suspect;
            events.add(new Event(suspect ? "+sdown" : "-sdown", text));
        }
        if (failed != node.flags().isFailed()) {
            failed = !failed;
            int agreeing = Math.max(view.quorum(), node.failureReports() + 1);
            events.add(
                    failed
                            ? new Event(
                                    "+odown", text + " #quorum " + agreeing + "/" + view.quorum())
                            : new Event("-odown", text));
        }
    }

    /// A node that has left the shard counts as down, so that clients stop using it.
    private static Map<String, Boolean> changes(
            String added,
            Map<String, Boolean> before,
            Map<String, Boolean> now,
            String shard,
            List<Event> events) {
        now.keySet().stream()
                .filter(name -> !before.containsKey(name))
                .forEach(name -> events.add(new Event(added, name + " @ " + shard)));
        now.forEach((name, down) -> {
            if (!down.equals(before.getOrDefault(name, false))) {
                events.add(new Event(down ? "+sdown" : "-sdown", name + " @ " + shard));
            }
        });
        before.forEach((name, down) -> {
            if (!down && !now.containsKey(name)) {
                events.add(new Event("+sdown", name + " @ " + shard));
            }
        });
        return now;
    }

    private static Map<String, Boolean> replicasOf(SentinelView view) {
        Map<String, Boolean> down = new LinkedHashMap<>();
        for (NodeView node : view.replicas()) {
            String host = view.host(node);
            int port = view.namedAsReplica(node);
            if (node.endpoints().offerOrUsual().listed()) {
                down.put(
                        "slave " + SentinelFields.address(host, port) + " " + host + " " + port,
                        node.isDown());
            }
        }
        return down;
    }

    private static Map<String, Boolean> sentinelsOf(SentinelView view) {
        Map<String, Boolean> down = new LinkedHashMap<>();
        for (NodeView node : view.otherSentinels()) {
            down.put(
                    "sentinel " + node.id() + " " + view.host(node) + " " + view.sentinelPort(node),
                    node.isDown());
        }
        return down;
    }
}
