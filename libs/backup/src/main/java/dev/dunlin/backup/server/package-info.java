// SPDX-License-Identifier: Apache-2.0
/// Talks to running servers, as a client and as a replica.
///
/// Read first: [Servers], [ShardSnapshots], [Link].
@NullMarked
package dev.dunlin.backup.server;

import org.jspecify.annotations.NullMarked;
