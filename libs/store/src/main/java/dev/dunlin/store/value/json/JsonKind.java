// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

/// What a node of a [JsonDocument] is.
public enum JsonKind {
    NULL,
    BOOLEAN,
    /// A signed integer of 64 bits.
    INTEGER,
    /// An integer from 2^63 to 2^64 - 1.
    UNSIGNED,
    DOUBLE,
    STRING,
    ARRAY,
    OBJECT;

    public boolean isNumber() {
        return this == INTEGER || this == UNSIGNED || this == DOUBLE;
    }

    public boolean isContainer() {
        return this == ARRAY || this == OBJECT;
    }
}
