// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static dev.dunlin.base.advice.Advice.commandName;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.text.Escapes;
import org.jspecify.annotations.Nullable;

/// Valid data of another server that Dunlin cannot store, and what to do about it.
///
/// @param what completes the sentence "the key ..."
public record Unsupported(String what, String nextStep) {
    private static final int KEY_BYTES_SHOWN = 128;

    static final Unsupported KEY_METADATA =
            new Unsupported(
                    "has key metadata of a module",
                    "remove the metadata with that module on the source, or delete the key");

    static final Unsupported LONG_SKETCH =
            new Unsupported(
                    "is a filter or sketch of more than 512 MB",
                    "rebuild it as several smaller ones on the source");

    public static Unsupported module(String typeName) {
        return new Unsupported(
                "has the module type "
                        + typeName
                        + (typeName.equals("bloomfltr") ? " (a Bloom filter of Valkey)" : ""),
                "delete the key on the source, or use " + commandName("import --skip-modules"));
    }

    /// {@return what cannot be stored}
    ///
    /// @param key null for a payload, which has none
    public String problem(byte @Nullable [] key) {
        return (key == null ? "the value " : "the key " + quoted(key) + " ")
                + what
                + ", which Dunlin does not support";
    }

    /// {@return the problem and the next step}
    public String message(byte @Nullable [] key) {
        return problem(key) + "; " + nextStep;
    }

    static String quoted(byte[] key) {
        String start = new String(key, 0, Math.min(key.length, KEY_BYTES_SHOWN), ISO_8859_1);
        return "'"
                + Escapes.hex(start, Escapes::isBeyondAscii)
                + (key.length > KEY_BYTES_SHOWN ? "...'" : "'");
    }
}
