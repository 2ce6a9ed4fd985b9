// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

/// What a node uses now, to compare it with new limits.
///
/// @param usedBytes what counts towards `maxmemory`
/// @param ownsSlots whether it is a primary with slots
public record NodeUsage(long usedBytes, long clients, long replicas, boolean ownsSlots) {
    static final NodeUsage UNKNOWN = new NodeUsage(0, 0, 0, false);
}
