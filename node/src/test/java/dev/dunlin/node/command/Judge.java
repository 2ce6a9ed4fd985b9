// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dunlin.testkit.InstalledServers;
import java.io.IOException;
import java.nio.file.Path;

/// The real servers with which a node's replies are compared. `bin/dev setup` installs them.
public enum Judge {
    REDIS_8_8(InstalledServers.REDIS_8_8),
    VALKEY_9_1(InstalledServers.VALKEY_9_1),
    /// Debian's, from the PATH.
    REDIS_7_0("redis-server");

    private final String program;

    Judge(String program) {
        this.program = program;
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
