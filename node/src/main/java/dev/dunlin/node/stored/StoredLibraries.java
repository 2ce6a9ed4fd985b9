// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.store.keyspace.FunctionLibraries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Puts the function libraries of the stored configuration into the data set.
///
/// Libraries are data, so only a primary changes them, and it logs that. A change waits here until the data set has it. So a replica
/// that is promoted before it has received the change makes it itself.
///
/// Thread: owned by the node's loop.
public final class StoredLibraries {
    /// The code of each library that is waiting; empty for one that is to be deleted.
    private final Map<String, Optional<byte[]>> waiting = new TreeMap<>();

    /// [FunctionLibraries#changes] at the last comparison.
    private long compared = -1;

    void set(String name, String code) {
        waiting.put(name, Optional.of(code.getBytes(ISO_8859_1)));
        compared = -1;
    }

    void remove(String name) {
        waiting.put(name, Optional.empty());
        compared = -1;
    }

    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /// Drops the changes that the data set has already. Call it only when the data set is loaded.
    public void compare(FunctionLibraries libraries) {
        if (compared != libraries.changes()) {
            compared = libraries.changes();
            waiting.entrySet()
                    .removeIf(change ->
                            Arrays.equals(
                                    change.getValue().orElse(null),
                                    libraries.byName().get(change.getKey())));
        }
    }

    /// Makes the waiting changes. Call it only on a primary that may change its data.
    ///
    /// @return the commands that make the same changes, for the log
    public List<byte[][]> write(FunctionLibraries libraries) {
        compare(libraries);
        List<byte[][]> commands = new ArrayList<>();
        // Deletions come first, because another library may take over the names of their functions.
        waiting.forEach((name, code) -> {
            if (code.isEmpty()) {
                libraries.remove(name);
                commands.add(new byte[][] {bytes("FUNCTION"), bytes("DELETE"), bytes(name)});
            }
        });
        waiting.values().stream()
                .flatMap(Optional::stream)
                .forEach(code -> {
                    libraries.put(code);
                    commands.add(
                            new byte[][] {
                                bytes("FUNCTION"), bytes("LOAD"), bytes("REPLACE"), code
                            });
                });
        waiting.clear();
        return commands;
    }

    private static byte[] bytes(String word) {
        return word.getBytes(ISO_8859_1);
    }
}
