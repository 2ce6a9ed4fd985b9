// SPDX-License-Identifier: Apache-2.0
/// The arguments of a command, and what a row of the command table declares about them. The engine and all handlers depend on this package.
///
/// Read [Args] first, the arguments in native memory; then [KeySpec], which finds the keys among them; then [CommandException], which
/// ends a handler with an error reply.
@NullMarked
package dev.dunlin.node.command.args;

import org.jspecify.annotations.NullMarked;
