// SPDX-License-Identifier: Apache-2.0
/// The path of a write from its handler into the replication log.
///
/// Read [Effects] first, the commands that are logged for one command; then [LogUnit], which wraps several of them in MULTI and EXEC; then
/// [LogWriter], which appends them to the log.
@NullMarked
package dev.dunlin.node.command.log;

import org.jspecify.annotations.NullMarked;
