// SPDX-License-Identifier: Apache-2.0
/// The commands about connections: authentication, protocol, and what clients can see and change about themselves and others.
///
/// Read [ConnectionCommands] first, which has HELLO and AUTH; then [ClientCommands], the
/// subcommands of CLIENT; then [ClientFilter], which selects clients.
@NullMarked
package dev.dunlin.node.command.connection;

import org.jspecify.annotations.NullMarked;
