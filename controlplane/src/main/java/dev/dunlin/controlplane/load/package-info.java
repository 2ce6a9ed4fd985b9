// SPDX-License-Identifier: Apache-2.0
/// Measures the load of shards, users, slots and keys.
///
/// Read [LoadSample] first, which asks the primaries twice; then [ShardUsage], its result; then [BigKeyScan].
@NullMarked
package dev.dunlin.controlplane.load;

import org.jspecify.annotations.NullMarked;
