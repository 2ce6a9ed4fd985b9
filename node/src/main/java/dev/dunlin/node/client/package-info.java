// SPDX-License-Identifier: Apache-2.0
/// The connections of clients: they read requests, run them in batches, and send each reply when
/// that is allowed.
///
/// Read [CommandProcessor] first, which turns received bytes into commands; then
/// [ClientConnection], the socket of one client; then [TurnReplies], which sends all replies.
@NullMarked
package dev.dunlin.node.client;

import org.jspecify.annotations.NullMarked;
