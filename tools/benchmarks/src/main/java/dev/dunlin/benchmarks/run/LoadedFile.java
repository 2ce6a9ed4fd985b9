// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import java.util.Locale;
import java.util.Map;

/// The file that a server loads when it starts.
public enum LoadedFile {
    /// The RDB file that it wrote itself.
    RDB(false),
    /// The same RDB file for all: of those that the servers write, the one with the oldest format.
    SAME_RDB(false),
    /// An append-only file of one SET for each key.
    AOF(true);

    private final boolean appends;

    LoadedFile(boolean appends) {
        this.appends = appends;
    }

    /// {@return the name in tables}
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    boolean appends() {
        return appends;
    }

    Map<String, String> directives() {
        return appends ? PersistenceTests.appendOnly("no") : Map.of();
    }
}
