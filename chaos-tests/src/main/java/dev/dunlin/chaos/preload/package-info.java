// SPDX-License-Identifier: Apache-2.0
/// Data that is stored before the faults begin, so that snapshots, syncs and migrations take long.
///
/// Read [SlotData] first, which says what a slot holds after each step, then [Preload], the workload.
@NullMarked
package dev.dunlin.chaos.preload;

import org.jspecify.annotations.NullMarked;
