// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;

/// A primary and its slots, as it sees them itself. A server without a cluster has all slots.
///
/// @param runId changes when the server starts again
public record Shard(HostPort address, String runId, SlotSet slots) {}
