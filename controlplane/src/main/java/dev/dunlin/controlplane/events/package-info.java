// SPDX-License-Identifier: Apache-2.0
/// The history of the cluster: failovers, changes of membership, flushes, backups, loads, stalls, and workflows with their callers.
///
/// Read [EventRecorder] first, which is told what happens; then [SnapshotEvents], which compares two polls, and [NodeTimeline], which
/// dates failures by what the nodes saw; then [EventLog], which stores them.
@NullMarked
package dev.dunlin.controlplane.events;

import org.jspecify.annotations.NullMarked;
