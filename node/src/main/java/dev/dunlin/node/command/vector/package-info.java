// SPDX-License-Identifier: Apache-2.0
/// Commands about vector sets, with the syntax and replies of Redis 8.
///
/// Start with [dev.dunlin.node.command.vector.VectorSetCommands], then
/// [dev.dunlin.node.command.vector.SimilarityCommand] and [dev.dunlin.store.value.vector.VectorSetValue].
@NullMarked
package dev.dunlin.node.command.vector;

import org.jspecify.annotations.NullMarked;
