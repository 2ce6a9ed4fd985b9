// SPDX-License-Identifier: Apache-2.0
/// Replication with the protocol of Redis, both as a primary and as a replica.
///
/// Read [ReplicationLog] first, which contains every write once; then [PrimaryFeed], which sends it to a replica; then
/// [ReplicaLink], which receives it from a primary. The rest of the node uses [Replication] and its two roles;
/// [ReplicationHost] is what they need from the node.
///
/// ```
///   command handlers                    primary                                     sub-replicas
///        | effects                         | RDB, stream                                 ^
///        v                                 v                                             |
///   ReplicationLog <--- appendApplied -- ReplicaLink                                     |
///        |   (only one of the two writes: effects as a primary, applied bytes as a replica)
///        +--- FeedReader --- PrimaryFeed ------------------------------------------------+
///        +--- LogReader --- append-only file
/// ```
///
/// Rules without I/O, in the order in which a link needs them: [PsyncHandshake] (replica), [PsyncDecision] (primary),
/// [ReplicationHistory] (both), [ReplicaAcks] and [AckWaits], [LagRules], and
/// [ReplicationCron] (what is due when).
///
/// **A full sync, and why it neither loses nor repeats a write.** The following happens in one turn of the
/// loop, between two commands:
///
/// 1. What was written is published. A primary also forgets the stream's database, so that the first write after
///    the cut begins with SELECT.
/// 2. The cut is fixed: replication id, `offset`, and database of the stream.
/// 3. The host opens a [SnapshotSource], which fixes the data: from here on each entry goes to the snapshot before it is
///    changed for the first time.
/// 4. The replica is sent `+FULLRESYNC id offset`, and a [FeedReader] is opened for it at `offset`.
///
/// Then the source is sent in slices, each in a turn of its own, while commands run in between and the log grows. The reader
/// keeps what comes after the cut, and [LogSpill] moves the older part of that to disk. Nothing is copied for each replica: the same
/// memory and files serve all of them. When the data set has been sent, the reader sends what the log has kept, and the
/// replica is online. If a mark ends the data set, nothing may follow before the replica's first ACK, because real replicas look
/// for the mark only at the end of what they have read.
///
/// A replica that does not understand an end mark is sent the size of the data set instead, so all of it goes through a temporary
/// file first ([SnapshotSpool]). The cut and the reader are the same.
///
/// The replica writes the data set to a file too, and loads it only when it is complete. Until then the old data and the old
/// history stay valid, so a broken transfer costs nothing but time. Loading replaces both at once.
///
/// Threads: everything runs on the node's loop, except for files and name resolution, which use the host's background executor.
@NullMarked
package dev.dunlin.node.replication;

import org.jspecify.annotations.NullMarked;
