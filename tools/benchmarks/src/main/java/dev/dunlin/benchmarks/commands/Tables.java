// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/// The tables, which are resources of this package.
final class Tables {
    private static final List<String> FAMILIES =
            List.of(
                    "strings",
                    "keys",
                    "hashes",
                    "lists",
                    "sets",
                    "sorted-sets",
                    "geo",
                    "streams",
                    "bitmaps",
                    "hyperloglogs",
                    "arrays",
                    "json",
                    "sketches",
                    "vectors",
                    "scripts",
                    "server");

    private Tables() {}

    /// {@return all cases, with those of one data set next to each other}
    static List<Case> cases() {
        return FAMILIES.stream().flatMap(family -> table(family).cases().stream()).toList();
    }

    /// {@return the data of the whole jobs}
    static List<Data> mixed() {
        return table("mixed").dataSets();
    }

    private static TableParser table(String family) {
        String file = family + ".txt";
        try (InputStream in = requireNonNull(Tables.class.getResourceAsStream(file), file)) {
            return new TableParser(family, new String(in.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
