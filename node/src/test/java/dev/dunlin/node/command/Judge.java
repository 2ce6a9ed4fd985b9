// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/// The real servers with which a node's replies are compared. `bin/dev setup` installs them.
public enum Judge {
    REDIS_8_8(fromCondaForge("redis-server", "8.8.0")),
    VALKEY_9_1(fromCondaForge("valkey-server", "9.1.0")),
    /// Debian's, from the PATH.
    REDIS_7_0("redis-server");

    private final String program;

    Judge(String program) {
        this.program = program;
    }

    private static String fromCondaForge(String name, String version) {
        String cache = System.getenv("XDG_CACHE_HOME");
        Path base =
                cache == null || cache.isEmpty()
                        ? Path.of(
                                Objects.requireNonNullElse(System.getenv("HOME"), "/nonexistent"),
                                ".cache")
                        : Path.of(cache);
        return base.resolve("dunlin", "tools", name + "-" + version, "bin", name).toString();
    }

    /// Starts the server, or skips the calling test and says why.
    public ReferenceServer start(Path folder, String... directives) throws IOException {
        assumeTrue(
                ReferenceServer.isInstalled(program),
                "not compared with " + this + ": " + program + " is missing; run bin/dev setup");
        return ReferenceServer.startProgram(program, folder, directives);
    }

    /// Starts Redis 8.8, or the server that `-Ddifferential.server` names.
    static ReferenceServer startNewest(Path folder, String... directives) throws IOException {
        return ReferenceServer.isNamed()
                ? ReferenceServer.start(folder, directives)
                : REDIS_8_8.start(folder, directives);
    }

    /// {@return the redis-cli that belongs to the server}
    public String cli() {
        return Path.of(program).resolveSibling("redis-cli").toString();
    }
}
