// SPDX-License-Identifier: Apache-2.0
/// The compact encodings of small collections, in one block of native memory.
///
/// Read [Listpack] first, the encoding that Redis defines; then [Pack], a shorter form of it (ADR 7); then [Intset]. [PackIndex]
/// searches packs and listpacks.
@NullMarked
package dev.dunlin.store.value.encoding;

import org.jspecify.annotations.NullMarked;
