// SPDX-License-Identifier: Apache-2.0
/// The commands with which client libraries find the primary through a Sentinel.
///
/// Read [SentinelCommands] first; then [SentinelPortCommands], which only the Sentinel port has; then
/// [dev.dunlin.node.sentinel.SentinelView], which has the facts.
@NullMarked
package dev.dunlin.node.command.sentinel;

import org.jspecify.annotations.NullMarked;
