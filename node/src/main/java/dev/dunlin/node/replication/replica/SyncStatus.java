// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

/// Why a replica is not in sync with its primary, for INFO and the metrics.
///
/// @param diverged whether it could not apply a write, and no full sync has repaired that yet
/// @param refusingPrimary whether it keeps its data because the primary has come back with less
/// @param failures failed full syncs and failed writes since the link was last stable
/// @param retryInMs time until the next attempt is allowed
public record SyncStatus(boolean diverged, boolean refusingPrimary, int failures, long retryInMs) {}
