// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LinkRefusal;
import dev.dunlin.base.cluster.LinkRefusal.Reason;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Counts the refused links of the cluster bus for INFO. Immutable.
///
/// Only links that this node has opened are listed by their address. Any program can cause the others.
///
/// @param last the name of the last reason; empty if there was none
record RefusalRules(long total, String last, Map<HostPort, Series> peers) {
    static final RefusalRules NONE = new RefusalRules(0, "", Map.of());
    static final int PEERS_MAX = 16;

    /// A node retries far more often, unless it has forgotten the peer.
    static final long KEEP_MS = 30_000;

    record Series(Reason reason, long count, long lastMs) {}

    RefusalRules refusedInbound(Reason reason) {
        return new RefusalRules(total + 1, reason.name(), peers);
    }

    RefusalRules refused(HostPort peer, Reason reason, long nowMs) {
        Map<HostPort, Series> next = recent(nowMs);
        Series before = next.getOrDefault(peer, new Series(reason, 0, nowMs));
        // A reset can overtake the alert that has the reason.
        Reason known = reason == Reason.CLOSED ? before.reason() : reason;
        if (next.size() < PEERS_MAX || next.containsKey(peer)) {
            next.put(peer, new Series(known, before.count() + 1, nowMs));
        }
        return new RefusalRules(total + 1, known.name(), next);
    }

    RefusalRules accepted(HostPort peer) {
        var next = new TreeMap<>(peers);
        next.remove(peer);
        return new RefusalRules(total, last, next);
    }

    /// {@return why links to this peer keep being refused, if they do}
    Optional<Reason> lasting(HostPort peer) {
        return Optional.ofNullable(peers.get(peer))
                .filter(series -> series.count() >= LinkRefusal.LASTING_COUNT)
                .map(Series::reason);
    }

    Map<String, String> fields(long nowMs) {
        var fields = new LinkedHashMap<String, String>();
        recent(nowMs)
                .forEach((peer, series) ->
                        fields.put(
                                LinkRefusal.FIELD + fields.size(),
                                new LinkRefusal(
                                                peer,
                                                series.reason(),
                                                series.count(),
                                                Math.max(0, nowMs - series.lastMs()))
                                        .encode()));
        fields.put("bus_links_refused", Long.toString(total));
        fields.put("bus_last_refusal", last);
        return fields;
    }

    private Map<HostPort, Series> recent(long nowMs) {
        var recent = new TreeMap<>(peers);
        recent.values().removeIf(series -> nowMs - series.lastMs() > KEEP_MS);
        return recent;
    }
}
