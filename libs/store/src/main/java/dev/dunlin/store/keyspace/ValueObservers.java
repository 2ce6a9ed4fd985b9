// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Entry;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/// The observers of a database's values, by key. Entries move, so their references cannot identify them.
///
/// Thread: owned by the node's loop.
final class ValueObservers {
    private static final int FILTER_BITS = 1 << 16;

    private final Keyspace keyspace;
    private final Map<ByteBuffer, ValueObserver> byKey = new HashMap<>();

    /// Has a bit for the hash of each key that was observed, so that few other keys are copied for a lookup.
    private final BitSet filter = new BitSet(FILTER_BITS);

    ValueObservers(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /// {@return the observer that the entry had before}
    ValueObserver put(long entry, ValueObserver observer) {
        filter.set(bit(entry));
        return Objects.requireNonNullElse(byKey.put(key(entry), observer), ValueObserver.NONE);
    }

    ValueObserver of(long entry) {
        return filter.get(bit(entry))
                ? byKey.getOrDefault(key(entry), ValueObserver.NONE)
                : ValueObserver.NONE;
    }

    void remove(byte[] key, ValueObserver observer) {
        byKey.remove(ByteBuffer.wrap(key), observer);
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /// Reports that the values of some keys are gone.
    void replaced(Predicate<byte[]> keys) {
        Map.copyOf(byKey)
                .forEach((key, observer) -> {
                    byte[] name = new byte[key.remaining()];
                    key.get(0, name);
                    if (keys.test(name)) {
                        observer.replaced();
                    }
                });
    }

    private int bit(long entry) {
        return (int) keyspace.hash(Entry.key(entry), Entry.keyBytes(entry)) & (FILTER_BITS - 1);
    }

    private static ByteBuffer key(long entry) {
        byte[] key = new byte[Entry.keyBytes(entry)];
        Memory.copyOut(Entry.key(entry), key, 0, key.length);
        return ByteBuffer.wrap(key);
    }
}
