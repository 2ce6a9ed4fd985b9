// SPDX-License-Identifier: Apache-2.0
/// Slot migration: [MoveTimer] measures one, and [MigrationSchedule] injects a fault at one of its steps.
@NullMarked
package dev.dunlin.chaos.move;

import org.jspecify.annotations.NullMarked;
