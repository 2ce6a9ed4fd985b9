// SPDX-License-Identifier: Apache-2.0
/// The engine that runs commands: it finds a command in the table, checks whether it may run, calls its handler, and logs what has changed.
///
/// Read [CommandRunner] first, which takes a command from its arrival to the log; then [CommandContext], which handlers use to look
/// up and change keys; then [ChangeListeners], which passes each change on.
///
/// The sub-packages form three layers:
///
/// - Below the engine, what it works with: `args`, `table`, `session`, `link` and `services`. And the jobs that it calls on: `access`,
///   `blocking`, `events`, `log`, `observe` and `stats`.
/// - Above the engine, shared by its users: `support` and `docs`.
/// - On top, the families of commands, such as `string`, `hash` or `cluster`. Only the commands for transactions are in the engine.
@NullMarked
package dev.dunlin.node.command;

import org.jspecify.annotations.NullMarked;
