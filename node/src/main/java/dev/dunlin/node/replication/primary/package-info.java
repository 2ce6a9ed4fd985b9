// SPDX-License-Identifier: Apache-2.0
/// A node as the source of its replicas.
///
/// Read [PrimaryFeed] first, which sends the log to one replica; then [PrimaryRole], which answers their commands. The rules are in
/// [PsyncDecision], [ReplicaAcks] and [LagRules].
///
/// **A full sync, and why it neither loses nor repeats a write.** The following happens in one turn of the
/// loop, between two commands:
///
/// 1. What was written is published. A primary also forgets the stream's database, so that the first write after
///    the cut begins with SELECT.
/// 2. The cut is fixed: replication id, `offset`, and database of the stream.
/// 3. The host opens a `SnapshotSource`, which fixes the data: from here on each entry goes to the snapshot before it is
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
@NullMarked
package dev.dunlin.node.replication.primary;

import org.jspecify.annotations.NullMarked;
