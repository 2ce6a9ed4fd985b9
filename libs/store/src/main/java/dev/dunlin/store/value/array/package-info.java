// SPDX-License-Identifier: Apache-2.0
/// Arrays: strings at unsigned 64-bit indexes, with gaps.
///
/// Read [ArrayValue] first; then [ArrayNode], the layout of the elements; then [ArrayNodes], which splits and indexes the nodes.
@NullMarked
package dev.dunlin.store.value.array;

import org.jspecify.annotations.NullMarked;
