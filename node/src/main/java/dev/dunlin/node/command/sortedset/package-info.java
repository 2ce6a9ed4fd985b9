// SPDX-License-Identifier: Apache-2.0
/// The commands of sorted sets, and the geo commands, which store positions in sorted sets.
///
/// Read [SortedSetCommands] first, the table and the plain commands; then [SortedSetRangeCommands],
/// which turns every kind of range into two ranks; then [GeoCommands], the table of the geo
/// commands and how a position becomes a score.
@NullMarked
package dev.dunlin.node.command.sortedset;

import org.jspecify.annotations.NullMarked;
