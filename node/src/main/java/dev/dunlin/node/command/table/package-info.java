// SPDX-License-Identifier: Apache-2.0
/// The command table: names, arity, flags and keys of all commands.
///
/// Read [Command] first, one row; then [CommandTable].
@NullMarked
package dev.dunlin.node.command.table;

import org.jspecify.annotations.NullMarked;
