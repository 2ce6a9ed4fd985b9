// SPDX-License-Identifier: Apache-2.0
/// Watches the commands that run: their times, the slow log, the load of slots and keys, and MONITOR.
///
/// Read [CommandTiming] first; then [CommandLogs] and [Monitors].
@NullMarked
package dev.dunlin.node.command.observe;

import org.jspecify.annotations.NullMarked;
