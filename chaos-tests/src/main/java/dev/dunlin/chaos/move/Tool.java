// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// A program that moves slots, such as redis-cli.
///
/// Thread: one owner.
final class Tool implements AutoCloseable {
    private final Process process;

    /// @param log gets what it prints
    Tool(ChaosNode node, Path log, String... command) {
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start();
        } catch (IOException e) {
            throw new HarnessException("cannot start " + command[0], e);
        }
    }

    /// Does nothing if it has ended.
    void signal(String name) {
        if (process.isAlive()) {
            Shell.attempt("", "kill", "-" + name, Long.toString(process.pid()));
        }
    }

    /// {@return its exit code}
    int await(Duration limit) {
        try {
            if (!process.waitFor(limit)) {
                throw new HarnessException(
                        "the program that moves slots still runs after "
                                + limit.toSeconds()
                                + " s");
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while slots move", e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
