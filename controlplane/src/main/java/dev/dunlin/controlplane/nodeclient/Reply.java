// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A reply in RESP2.
public sealed interface Reply {
    /// A simple string or a bulk string.
    ///
    /// @param bytes one character for each byte
    record Text(String bytes) implements Reply {}

    /// An integer.
    record Whole(long value) implements Reply {}

    /// An error.
    record Failed(String text) implements Reply {}

    /// A null string or a null array.
    record Nil() implements Reply {}

    /// An array.
    record Array(List<Reply> items) implements Reply {}

    /// {@return the items of an array; none for any other reply}
    default List<Reply> list() {
        return this instanceof Array(List<Reply> items) ? items : List.of();
    }

    /// {@return an integer's value; 0 for any other reply}
    default long number() {
        return this instanceof Whole(long value) ? value : 0;
    }

    /// {@return a string's bytes; empty for any other reply}
    default String string() {
        return this instanceof Text(String bytes) ? bytes : "";
    }

    /// {@return an array of names and values as a map, in order}
    default Map<String, Reply> fields() {
        var fields = new LinkedHashMap<String, Reply>();
        List<Reply> items = list();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            fields.put(items.get(i).string(), items.get(i + 1));
        }
        return fields;
    }
}
