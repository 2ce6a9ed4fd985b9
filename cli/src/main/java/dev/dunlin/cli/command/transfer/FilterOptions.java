// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import dev.dunlin.backup.load.model.KeyFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which keys `restore`, `import` and `set-aside merge` take.
public final class FilterOptions {
    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description =
                    "Load only the keys that match this pattern, as in SCAN, and no functions. May be repeated.")
    List<String> included = new ArrayList<>();

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description =
                    "Leave out the keys that match this pattern, even if --match names them. May be repeated.")
    List<String> excluded = new ArrayList<>();

    public boolean excludes() {
        return !excluded.isEmpty();
    }

    public boolean isGiven() {
        return excludes() || !included.isEmpty();
    }

    public boolean takesAllKeys() {
        return !excludes() && (included.isEmpty() || included.contains("*"));
    }

    /// {@return null for all keys}
    public @Nullable KeyFilter filter() {
        return isGiven()
                ? new KeyFilter(
                        included.stream().map(KeyPatterns::parse).toList(),
                        excluded.stream().map(KeyPatterns::parse).toList())
                : null;
    }
}
