// SPDX-License-Identifier: Apache-2.0
/// Memory maintenance while the node serves clients. It runs in short slices, so that it adds
/// little latency.
///
/// Read [ExpiryAndReclaim] first, which deletes expired keys and frees what was deleted; then [MemoryLimit], which evicts keys
/// to stay below `maxmemory`; then [Defragmentation], which returns unused memory to the operating system.
@NullMarked
package dev.dunlin.node.upkeep;

import org.jspecify.annotations.NullMarked;
