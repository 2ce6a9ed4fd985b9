// SPDX-License-Identifier: Apache-2.0
/// Typed values and their encodings in native memory.
///
/// [Values] gives access to the values of each type. Then read `collection`, for hashes, lists, sets and sorted sets; then `encoding`, the
/// compact encodings in which most types begin. `stream`, `sketch`, `vector`, `geo` and `string` have the other types.
@NullMarked
package dev.dunlin.store.value;

import org.jspecify.annotations.NullMarked;
