// SPDX-License-Identifier: Apache-2.0
/// The commands of arrays, whose names begin with AR.
///
/// Read [ArrayCommands] first, which has the table and the writes; then [ArrayReadCommands]; then [ArraySearch], which is ARGREP.
@NullMarked
package dev.dunlin.node.command.array;

import org.jspecify.annotations.NullMarked;
