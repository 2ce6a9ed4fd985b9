// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.ConfigWords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The function libraries of a data set, as source texts. They are in every dump file, like keys.
///
/// Thread: owned by the node's loop.
public final class FunctionLibraries {
    private static final String NAME = "name=";

    private final Map<String, byte[]> byName = new LinkedHashMap<>();
    private long changes;
    private long bytes;

    /// {@return a number that rises with each change}
    public long changes() {
        return changes;
    }

    /// Adds a library.
    ///
    /// @param source text that begins with `#!<engine> name=<name>`; the caller must not change it afterwards
    /// @return false when there already was a library of that name; it is kept
    public boolean add(byte[] source) {
        changes++;
        boolean added = byName.putIfAbsent(name(source), source) == null;
        bytes += added ? source.length : 0;
        return added;
    }

    /// Adds a library, or replaces the one with the same name.
    public void put(byte[] source) {
        changes++;
        byte[] old = byName.put(name(source), source);
        bytes += source.length - (old == null ? 0 : old.length);
    }

    /// Removes the library of this name, if there is one.
    public void remove(String name) {
        changes++;
        byte[] old = byName.remove(name);
        bytes -= old == null ? 0 : old.length;
    }

    public int size() {
        return byName.size();
    }

    public void clear() {
        changes++;
        byName.clear();
        bytes = 0;
    }

    /// {@return the length of all source texts together}
    public long bytes() {
        return bytes;
    }

    /// {@return a view of the source texts by name; they must not be changed}
    public Map<String, byte[]> byName() {
        return Collections.unmodifiableMap(byName);
    }

    /// {@return all source texts; they must not be changed}
    public List<byte[]> sources() {
        return new ArrayList<>(byName.values());
    }

    /// {@return whether a word of the first line gives the name}
    public static boolean isName(String word) {
        return word.regionMatches(true, 0, NAME, 0, NAME.length());
    }

    /// {@return the name in the first line, or the whole line when it has none}
    public static String name(byte[] source) {
        int end = 0;
        while (end < source.length && source[end] != '\n') {
            end++;
        }
        String line = new String(source, 0, end, ISO_8859_1);
        for (String word : ConfigWords.splitBytes(line).orElse(List.of())) {
            if (isName(word)) {
                return word.substring(NAME.length());
            }
        }
        return line;
    }
}
