// SPDX-License-Identifier: Apache-2.0
/// The commands about the server as a whole: configuration, persistence, memory, statistics and debugging.
///
/// Read [ConfigCommands] first, which shows and changes settings; then [InfoReport], which joins
/// the sections of INFO; then [DebugCommands], which tests use to inspect a node.
@NullMarked
package dev.dunlin.node.command.server;

import org.jspecify.annotations.NullMarked;
