// SPDX-License-Identifier: Apache-2.0
/// The clients of judged operations: one socket, explicit routing, no retries.
///
/// Read [Outcome] first, which says what a client can conclude from a reply, then [RawRespClient],
/// one socket to one node, and [JudgedClient], which records its operations in the history.
@NullMarked
package dev.dunlin.chaos.client;

import org.jspecify.annotations.NullMarked;
