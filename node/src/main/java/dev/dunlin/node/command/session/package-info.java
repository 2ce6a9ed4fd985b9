// SPDX-License-Identifier: Apache-2.0
/// What a node remembers about a client between its commands.
///
/// Read [Client] first; then [Transaction] and [Watches].
@NullMarked
package dev.dunlin.node.command.session;

import org.jspecify.annotations.NullMarked;
