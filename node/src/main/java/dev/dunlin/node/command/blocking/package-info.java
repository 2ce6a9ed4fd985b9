// SPDX-License-Identifier: Apache-2.0
/// Clients that wait for a key, as with BLPOP (ADR 8).
///
/// Read [KeyWaiters] first.
@NullMarked
package dev.dunlin.node.command.blocking;

import org.jspecify.annotations.NullMarked;
