// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

/// Hears how one large value changes, so that a copy on another node can follow. See [Database#observe].
///
/// The value is a string, a table or a chain. Its expiry time is not reported. Neither are the trims and the counters of a
/// stream, which can be read later.
///
/// Thread: called on the node's loop, in the middle of commands. It must not use the shared flyweights. Addresses are valid during the call.
public interface ValueObserver {
    /// The observer of a value that has none.
    ValueObserver NONE = new ValueObserver() {};

    /// The value is deleted, or changes in a way that no other method describes.
    default void replaced() {}

    /// A part of a string is written. The string may have grown for it.
    default void bytesChanged(long offset, int bytes) {}

    /// An element of a hash, set or sorted set is added, changed or removed.
    default void elementChanged(long name, int nameBytes, int valueBytes) {}

    default void listPushed(boolean first, int bytes) {}

    /// Elements are about to be removed from one end of a list that has `count`.
    default void listTrimming(boolean first, long elements, long count) {}

    default void listSet(long index, long text, int bytes) {}

    /// An element is inserted beside the one at `index`, which is the first with the text `pivot`.
    default void listInserted(
            long index, boolean behind, long pivot, int pivotBytes, long text, int bytes) {}

    /// The next element with this text is removed. [#listMatchesRemoved] follows the last one.
    ///
    /// @param index in the list without the earlier matches
    default void listMatchRemoved(long index, long text, int bytes) {}

    /// @param first whether the search has begun at the first element
    default void listMatchesRemoved(boolean first) {}

    default void arraySet(long index, long text, int bytes) {}

    default void arrayRemoved(long low, long high) {}

    /// @param bytes of its fields and values
    default void streamEntryAdded(long bytes) {}

    default void streamEntryDeleted(long ms, long seq) {}

    default void groupCreated(int group) {}

    default void groupRemoving(int group) {}

    default void consumerCreated(int group, int consumer) {}

    default void consumerRemoving(int group, int consumer) {}

    /// A pending entry has been added or changed.
    default void delivered(int group, int delivery, long ms, long seq) {}

    default void acknowledged(int group, long ms, long seq) {}

    default void idempotentIdAdded(
            long producer, int producerBytes, long id, int idBytes, long ms, long seq) {}
}
