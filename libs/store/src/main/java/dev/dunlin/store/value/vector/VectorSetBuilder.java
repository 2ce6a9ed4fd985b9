// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import static dev.dunlin.formats.rdb.VectorSetFormat.SET_BYTES;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import java.nio.ByteBuffer;
import java.util.List;

/// Puts a vector set together from the elements in a file, links included.
///
/// An element names its neighbours by id. It is linked with those that have already come, and the others are linked with it when
/// they come. So links go both ways whatever the file says.
///
/// [VectorSetFormat] describes the three blobs of an element.
///
/// Thread: owned by the node's loop; one set at a time.
public final class VectorSetBuilder {
    private final Allocator allocator;
    private final VectorGraph graph;
    private final IdMap ids = new IdMap();

    public VectorSetBuilder(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.graph = new VectorGraph(allocator, keyspace.index(), keyspace.database(0));
    }

    /// Adds elements.
    ///
    /// @param first whether they are the first ones of the set
    /// @return whether all names were new
    public boolean add(VectorSetValue set, List<Blob> elements, boolean first) {
        if (first) {
            ByteBuffer shape = elements.get(2).view();
            set.shape(shape.getInt(), shape.getInt(), shape.getShort(), shape.get());
            ids.clear();
            // The ids refer to places, so the elements must stay where they are until all have
            // come.
            set.loading(true);
        }
        set.openIn(graph);
        boolean fresh = true;
        for (int i = 0; fresh && i < elements.size(); i += 3) {
            ByteBuffer body = elements.get(i + 2).view();
            long expected = body.getLong(SET_BYTES - Long.BYTES);
            fresh = add(set, elements.get(i), elements.get(i + 1), body.position(SET_BYTES));
            if (set.size() == expected) {
                set.loading(false);
                ids.clear();
            }
        }
        return fresh;
    }

    private boolean add(VectorSetValue set, Blob name, Blob attribute, ByteBuffer body) {
        long id = body.getLong();
        float length = body.getFloat();
        float range = body.getFloat();
        int top = body.get();
        int vector = body.position();
        int links = vector + set.vectorBytes();
        int[] rooms = VectorGraph.rooms(set.links(), top);
        body.position(links);
        for (int i = 0; i <= top; i++) {
            int count = body.getShort();
            rooms[i] = Math.max(rooms[i], count);
            body.position(body.position() + count * Long.BYTES);
        }
        int element = set.allocate(name.bytes(), id, rooms, attribute.bytes());
        long nameAddress = Entry.key(allocator.address(element));
        name.copyTo(nameAddress);
        if (set.find(nameAddress, name.bytes()) != Allocator.NULL) {
            allocator.free(element);
            return false;
        }
        for (long spare = Math.max(set.lastId(), id) + 1; !ids.add(id, element); spare++) {
            // Only a damaged file has an id twice.
            id = spare;
            Memory.putLong(Entry.value(allocator.address(element)) + VectorLayout.ID, id);
        }
        attribute.copyTo(set.attributeAddress(element));
        byte[] stored = new byte[set.vectorBytes()];
        body.get(vector, stored);
        Memory.copyIn(stored, 0, set.vectorAddress(element), stored.length);
        set.measures(element, length, range);
        set.attach(element);
        set.lastId(Math.max(set.lastId(), id));
        link(element, top, body.position(links));
        graph.mayStart(element);
        return true;
    }

    private void link(int element, int top, ByteBuffer links) {
        for (int layer = 0; layer <= top; layer++) {
            for (int left = links.getShort(); left > 0; left--) {
                int other = ids.get(links.getLong());
                if (other != Allocator.NULL && other != element && graph.topOf(other) >= layer) {
                    graph.restoreLink(element, other, layer);
                }
            }
        }
    }
}
