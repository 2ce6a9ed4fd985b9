// SPDX-License-Identifier: Apache-2.0
/// What commands know about the connection of a client, and about a command that has not finished.
///
/// Read [ClientLink] first, the connection; then [ClientWait], the wait of a blocked client; then [UnfinishedWork], the state of a command
/// that takes several turns of the loop.
@NullMarked
package dev.dunlin.node.command.link;

import org.jspecify.annotations.NullMarked;
