// SPDX-License-Identifier: Apache-2.0
/// What a node of a cluster records about its data: backups, loads, flushes, losses and copies (ADR 58).
///
/// [HeldSlots] has the slots that wait for a backup. [NodeRecords] has all that no reply waits for, and [StateFiles] writes that.
/// Of those records, [KnownCopies] and [DataTime] let a recovery find the newest copy, and [RestartLosses] notices lost files.
@NullMarked
package dev.dunlin.node.records;

import org.jspecify.annotations.NullMarked;
