// SPDX-License-Identifier: Apache-2.0
/// The connections of clients: they read requests, run them in batches, and send each reply when
/// that is allowed.
///
/// Read [ClientConnection] first, with its [ClientInput] and [ClientOutput]; then [ReadyClients], where commands begin, and
/// [CommandProcessor], which runs them; then [TurnReplies], which sends all replies. [ClientParts] connects these, and only [NettySocket]
/// knows a connection's channel, so `ConnectionSimulationTest` runs all the rest (ADR 132).
@NullMarked
package dev.dunlin.node.client;

import org.jspecify.annotations.NullMarked;
