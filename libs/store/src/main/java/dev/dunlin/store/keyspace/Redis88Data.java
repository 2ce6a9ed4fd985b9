// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

/// Counts the data for which only the file format of Redis 8.8 has room: arrays, idempotent ids and their settings, and released entries of streams.
///
/// The keys of a flushed database or a dropped slot count until they are freed.
///
/// Thread: owned by the node's loop.
public final class Redis88Data {
    private long items;

    public void add(long change) {
        items += change;
    }

    public boolean exists() {
        return items > 0;
    }
}
