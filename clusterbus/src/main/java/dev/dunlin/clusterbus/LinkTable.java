// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.transport.BusLink;
import dev.dunlin.clusterbus.wire.BusMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The links that the engine knows, by the id it has given them. Thread: the bus loop.
final class LinkTable {
    private final Map<LinkId, Entry> entries = new LinkedHashMap<>();

    private static final class Entry {
        private final BusLink link;
        private final long createdMs;
        private @Nullable NodeId node;

        Entry(BusLink link, @Nullable NodeId node, long createdMs) {
            this.link = link;
            this.node = node;
            this.createdMs = createdMs;
        }
    }

    /// @param node the node at the other end, null when it is not known yet
    void add(LinkId id, BusLink link, @Nullable NodeId node, long nowMs) {
        entries.put(id, new Entry(link, node, nowMs));
    }

    @Nullable BusLink find(LinkId id) {
        Entry entry = entries.get(id);
        return entry == null ? null : entry.link;
    }

    /// {@return the link that was removed, or null when it was not in the table}
    @Nullable BusLink remove(LinkId id) {
        Entry entry = entries.remove(id);
        return entry == null ? null : entry.link;
    }

    /// Remembers which node sends on this link. {@return whether the link is in the table}
    boolean heard(LinkId id, BusMessage message) {
        Entry entry = entries.get(id);
        if (entry != null && message instanceof BusMessage.Headed headed) {
            entry.node = headed.header().sender();
        }
        return entry != null;
    }

    /// {@return inbound links that were opened more than `silenceMs` ago and have carried no
    /// message since. A node sends one as soon as it connects; a silent link would use up the limit
    /// of inbound links}
    List<LinkId> silent(long nowMs, long silenceMs) {
        var silent = new ArrayList<LinkId>();
        for (Map.Entry<LinkId, Entry> known : entries.entrySet()) {
            Entry entry = known.getValue();
            if (entry.node == null
                    && known.getKey().inbound()
                    && nowMs - entry.createdMs > silenceMs) {
                silent.add(known.getKey());
            }
        }
        return silent;
    }

    /// {@return the links that others opened}
    List<LinkId> inbound() {
        return entries.keySet().stream().filter(LinkId::inbound).toList();
    }

    List<LinkId> with(NodeId node) {
        return entries.entrySet().stream()
                .filter(entry -> node.equals(entry.getValue().node))
                .map(Map.Entry::getKey)
                .toList();
    }

    List<LinkView> views() {
        var views = new ArrayList<LinkView>(entries.size());
        entries.forEach((id, entry) ->
                views.add(
                        new LinkView(
                                id.inbound(),
                                entry.node,
                                entry.createdMs,
                                entry.link.pendingBytes())));
        return views;
    }

    void closeAll() {
        entries.values().forEach(entry -> entry.link.close());
        entries.clear();
    }
}
