// SPDX-License-Identifier: Apache-2.0
/// The commands of probabilistic structures, such as Bloom filters, with the syntax and replies of
/// RedisBloom.
///
/// Start with [dev.dunlin.node.command.sketch.BloomFilterCommands], then
/// [dev.dunlin.node.command.sketch.Sketches] and [dev.dunlin.formats.sketch.SketchType].
@NullMarked
package dev.dunlin.node.command.sketch;

import org.jspecify.annotations.NullMarked;
