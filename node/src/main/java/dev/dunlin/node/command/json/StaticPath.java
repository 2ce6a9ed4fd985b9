// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.value.json.JsonRoutes;

/// Writes a route as a path of single names and indexes, which selects the same node in every dialect.
final class StaticPath implements JsonRoutes.Steps {
    /// Adds up at least the length of such paths.
    static final class Length implements JsonRoutes.Steps {
        private static final int INDEX_BYTES_MAX = 11;

        long bytes;

        /// False if a name begins with a space, which Redis would drop.
        boolean possible = true;

        @Override
        public void index(int index) {
            bytes += INDEX_BYTES_MAX;
        }

        @Override
        public void name(long address, int nameBytes) {
            bytes += "['']".length() + 2L * nameBytes;
            possible &= nameBytes == 0 || Memory.getByte(address) != ' ';
        }
    }

    /// One character for each byte.
    private final StringBuilder text = new StringBuilder("$");

    StaticPath(JsonRoutes routes, int original) {
        routes.walk(original, this);
    }

    @Override
    public void index(int index) {
        text.append('[').append(index).append(']');
    }

    /// Makes the last step, which is an index, select a further element.
    void orIndex(int index) {
        text.insert(text.length() - 1, "," + index);
    }

    @Override
    public void name(long address, int bytes) {
        text.append("[\"");
        for (int i = 0; i < bytes; i++) {
            char next = (char) (Memory.getByte(address + i) & 0xFF);
            text.append(next == '"' || next == '\\' ? "\\" : "").append(next);
        }
        text.append("\"]");
    }

    byte[] bytes() {
        return text.toString().getBytes(ISO_8859_1);
    }
}
