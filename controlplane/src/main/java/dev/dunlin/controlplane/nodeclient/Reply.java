// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import java.util.List;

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
}
