// SPDX-License-Identifier: Apache-2.0
/// Vector sets and the search for similar vectors.
///
/// Read [VectorSetValue] first; then [VectorGraph], the HNSW graph of its elements; then [VectorSearch].
@NullMarked
package dev.dunlin.store.value.vector;

import org.jspecify.annotations.NullMarked;
