// SPDX-License-Identifier: Apache-2.0
/// Faults with a measured start and completion, each with an idempotent heal.
///
/// Read [FaultTypes] first, the catalogue. [RandomFaults] plans a schedule, [FaultPlayer] plays it, and [Shrinker] shortens
/// one that fails. [Nemesis] records each [Fault] in the history. [Reservations] keeps overlapping faults from destroying
/// the last copy of data.
@NullMarked
package dev.dunlin.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
