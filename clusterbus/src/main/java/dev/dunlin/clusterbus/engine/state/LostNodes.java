// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// The ids that an operator has declared lost for good (ADR 55). nodes.conf keeps them, also when the nodes have left the table.
///
/// This node's own id is among them once another node has told it so.
public final class LostNodes {
    /// A further id replaces the oldest one.
    private static final int IDS_MAX = 4096;

    private final SequencedSet<NodeId> ids;

    LostNodes(List<NodeId> loaded) {
        ids = new LinkedHashSet<>(loaded);
    }

    public boolean contains(NodeId id) {
        return !ids.isEmpty() && ids.contains(id);
    }

    public int size() {
        return ids.size();
    }

    public boolean isEmpty() {
        return ids.isEmpty();
    }

    /// {@return whether it is new}
    public boolean add(NodeId id) {
        boolean added = ids.add(id);
        if (ids.size() > IDS_MAX) {
            ids.removeFirst();
        }
        return added;
    }

    public List<NodeId> all() {
        return List.copyOf(ids);
    }

    public void clear() {
        ids.clear();
    }
}
