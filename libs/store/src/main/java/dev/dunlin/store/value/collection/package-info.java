// SPDX-License-Identifier: Apache-2.0
/// Hashes, lists, sets and sorted sets. Each has a compact layout and a large one.
///
/// Read [OpenValue] first, how the value of a key is opened and used; then [HashValue], a type with both layouts; then [ListValue].
@NullMarked
package dev.dunlin.store.value.collection;

import org.jspecify.annotations.NullMarked;
