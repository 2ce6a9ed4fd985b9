// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

/// A cache of [GroupIndex]es by the table of groups, for the streams from which entries are deleted with ACKED or DELREF.
///
/// It is in the Java heap, so that no stream takes more memory for it. Building an index costs about as much as one visit to each
/// group. A group has its position in the header bits that keys use for access statistics.
///
/// Thread: owned by the node's loop.
public final class GroupIndexes {
    /// With so many groups, the cache takes about 4 MB.
    private static final int GROUPS_MAX = 1 << 17;

    /// The fixed part of an index counts as so many groups.
    private static final int INDEX_GROUPS = 8;

    private final Keyspace keyspace;
    private final IntObjectMap<GroupIndex> byTable = new IntObjectHashMap<>();
    private int cachedGroups;

    GroupIndexes(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /// {@return the index of a table of groups} It is for one command, which adds and removes no group. If it is too large for the cache,
    /// it does not follow changes, so the command may only acknowledge entries.
    ///
    /// @param table or [Allocator#NULL]
    public GroupIndex of(int table) {
        GroupIndex index = byTable.get(table);
        return index != null ? index : build(table);
    }

    private GroupIndex build(int table) {
        int[] groups = table == Allocator.NULL ? new int[0] : keyspace.index().toArray(table);
        var index = new GroupIndex(keyspace, groups);
        if (weight(index) <= GROUPS_MAX) {
            if (cachedGroups + weight(index) > GROUPS_MAX) {
                byTable.clear();
                cachedGroups = 0;
            }
            for (int i = 0; i < groups.length; i++) {
                Entry.access(keyspace.allocator().address(groups[i]), i);
            }
            byTable.put(table, index);
            cachedGroups += weight(index);
        }
        return index;
    }

    private static int weight(GroupIndex index) {
        return INDEX_GROUPS + index.size();
    }

    /// Reports that the last id or the pending entries of a group are about to change.
    public void beforeChange(int table, int group) {
        GroupIndex index = byTable.isEmpty() ? null : byTable.get(table);
        if (index != null) {
            index.changes(Entry.access(keyspace.allocator().address(group)));
        }
    }

    /// Reports that a table gains or loses a group, or is freed.
    public void forget(int table) {
        GroupIndex index = byTable.remove(table);
        cachedGroups -= index == null ? 0 : weight(index);
    }
}
