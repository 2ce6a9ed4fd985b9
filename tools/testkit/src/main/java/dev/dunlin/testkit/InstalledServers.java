// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.nio.file.Path;
import java.util.Objects;

/// The programs of the servers that `bin/dev setup` installs from conda-forge. They may be missing.
public final class InstalledServers {
    public static final String REDIS_8_8 = program("redis-server", "8.8.0");
    public static final String VALKEY_9_1 = program("valkey-server", "9.1.0");

    private InstalledServers() {}

    private static String program(String name, String version) {
        String cache = System.getenv("XDG_CACHE_HOME");
        Path base =
                cache == null || cache.isEmpty()
                        ? Path.of(
                                Objects.requireNonNullElse(System.getenv("HOME"), "/nonexistent"),
                                ".cache")
                        : Path.of(cache);
        return base.resolve("dunlin", "tools", name + "-" + version, "bin", name).toString();
    }
}
