// SPDX-License-Identifier: Apache-2.0
/// Slots on the move: [dev.dunlin.chaos.move.MoveTimer] measures a move, [dev.dunlin.chaos.move.MoveTrial] disturbs one, and
/// [dev.dunlin.chaos.move.Appends] judges what is left of the writes.
@NullMarked
package dev.dunlin.chaos.move;

import org.jspecify.annotations.NullMarked;
