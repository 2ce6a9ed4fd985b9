// SPDX-License-Identifier: Apache-2.0
/// Probabilistic structures: Bloom and cuckoo filters, count-min sketches, top-k lists, t-digests and HyperLogLogs.
///
/// Read [SketchValue] first, the block that most of them are stored in; then [BloomFilter], as an example; then [HyperLogLog], which is
/// stored as a string.
@NullMarked
package dev.dunlin.store.value.sketch;

import org.jspecify.annotations.NullMarked;
