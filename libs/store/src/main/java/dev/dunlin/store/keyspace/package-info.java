// SPDX-License-Identifier: Apache-2.0
/// The data set in memory: databases with their entries, expiry, and the freeing of what was removed.
///
/// Nothing here knows of clients, commands or files. Read [Database] first, which has the entries; then [Keyspace], what all
/// databases share; then [SnapshotHook], through which a snapshot sees entries before they change.
@NullMarked
package dev.dunlin.store.keyspace;

import org.jspecify.annotations.NullMarked;
