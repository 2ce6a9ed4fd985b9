// SPDX-License-Identifier: Apache-2.0
/// Keeps a cluster's writes with their times, beside backups, and restores any time from them (ADR 63).
///
/// Read [ArchiveIndex] first, which says what can be restored; then [Archiver], which writes; then [PointInTime], which reads.
///
/// ```
/// PLACE/20260301T020000.123Z/          an ordinary backup, as a base
/// PLACE/log/00000001/000000004097.gz   a Segment: the writes of one second, and the index after them
/// PLACE/log/probe                      what StoreProbe writes
/// PLACE/log/claims/                    only without conditional writes: see Claim
/// ```
@NullMarked
package dev.dunlin.backup.archive;

import org.jspecify.annotations.NullMarked;
