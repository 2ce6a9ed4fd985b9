// SPDX-License-Identifier: Apache-2.0
/// JSON documents: a tree in one block, and its text.
///
/// Read [JsonLayout] first; then [JsonDocument], which reads a document, and [JsonValue], which changes one.
/// [JsonParser] and [JsonPrinter] convert from and to text.
@NullMarked
package dev.dunlin.store.value.json;

import org.jspecify.annotations.NullMarked;
