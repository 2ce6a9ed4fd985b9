// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// Keeps the append-only files of a server from filling the disk and the page cache between two rounds.
final class AppendOnlyFiles {
    private static final long REWRITE_ABOVE_BYTES = 2L << 30;
    private static final Duration REWRITE_MAX = Duration.ofMinutes(2);

    private AppendOnlyFiles() {}

    /// Rewrites the files if they are large, and syncs them.
    static void settle(ControlClient server, Path directory) throws IOException {
        if (Long.parseLong(server.info("persistence", "aof_current_size")) > REWRITE_ABOVE_BYTES) {
            rewrite(server);
        }
        try (Stream<Path> files = Files.list(directory.resolve("appendonlydir"))) {
            for (Path file : files.toList()) {
                try (FileChannel channel = FileChannel.open(file)) {
                    channel.force(false);
                } catch (NoSuchFileException _) {
                    // The server has just deleted a file that the rewrite replaced.
                }
            }
        }
    }

    private static void rewrite(ControlClient server) throws IOException {
        server.ask("BGREWRITEAOF");
        if (!server.awaitInfo("persistence", "aof_rewrite_in_progress", "0", REWRITE_MAX)) {
            throw new IOException(
                    "BGREWRITEAOF has not ended within " + REWRITE_MAX.toSeconds() + " s");
        }
    }
}
