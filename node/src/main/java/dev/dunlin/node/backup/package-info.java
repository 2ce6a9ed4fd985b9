// SPDX-License-Identifier: Apache-2.0
/// What a node of a cluster knows about backups (ADR 58). `clusterctl` makes and loads them.
///
/// [HeldSlots] has the slots that wait for a backup, and [LastBackup] the result of the last one that was made.
/// [KnownCopies] and [DataTime] have what a recovery needs to find the newest copy. [RestartLosses] notices lost files.
/// [RecentLoads] has the latest restores and imports. [StateFiles] writes what no reply waits for.
@NullMarked
package dev.dunlin.node.backup;

import org.jspecify.annotations.NullMarked;
