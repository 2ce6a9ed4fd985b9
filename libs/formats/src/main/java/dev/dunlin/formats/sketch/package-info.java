// SPDX-License-Identifier: Apache-2.0
/// The layouts of RedisBloom's types: Bloom and cuckoo filters, count-min sketches, top-k lists and t-digests.
///
/// Read [SketchType] first, which lists the fields of each type; then [BloomFilterLayout] as an example of the checks that a value
/// from a file must pass. The algorithms are in the node.
@NullMarked
package dev.dunlin.formats.sketch;

import org.jspecify.annotations.NullMarked;
