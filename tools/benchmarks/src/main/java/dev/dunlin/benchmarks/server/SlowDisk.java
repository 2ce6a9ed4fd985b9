// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Makes each `fdatasync` of a server take longer, as on a network disk, through a library that the server preloads.
///
/// The delay applies only while a certain file exists, so the same warm servers can be measured with and without it.
public final class SlowDisk implements AutoCloseable {
    /// What each sync takes in addition.
    public static final Duration DELAY = Duration.ofMillis(2);

    private static final String SOURCE =
            """
            #include <sys/syscall.h>
            #include <unistd.h>

            int fdatasync(int fd) {
                if (access(SWITCH, F_OK) == 0) {
                    usleep(DELAY_MICROS);
                }
                return syscall(SYS_fdatasync, fd);
            }
            """;

    private final Path directory = Files.createTempDirectory("dunlin-bench-");
    private final Path library = directory.resolve("slow-disk.so");
    private final Path slow = directory.resolve("slow");

    public SlowDisk() throws IOException {}

    /// Compiles the library.
    ///
    /// @throws IOException when there is no C compiler, or it fails
    public void build() throws IOException, InterruptedException {
        Path source = Files.writeString(directory.resolve("slow-disk.c"), SOURCE);
        Process compiler =
                new ProcessBuilder(
                                "cc",
                                "-std=gnu23",
                                "-shared",
                                "-fPIC",
                                "-DSWITCH=\"" + slow + "\"",
                                "-DDELAY_MICROS=" + DELAY.toNanos() / 1000,
                                "-o",
                                library.toString(),
                                source.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(compiler.getInputStream().readAllBytes(), UTF_8);
        if (compiler.waitFor() != 0) {
            throw new IOException("cc failed: " + output);
        }
    }

    /// {@return whether [#build] has succeeded}
    public boolean isBuilt() {
        return Files.exists(library);
    }

    /// {@return `spec` with the library, if that is built}
    public ServerSpec under(ServerSpec spec) {
        return isBuilt() ? spec.with("LD_PRELOAD", library.toString()) : spec;
    }

    /// Starts the delays.
    public void slowDown() throws IOException {
        Files.createFile(slow);
    }

    /// Ends the delays.
    public void recover() throws IOException {
        Files.delete(slow);
    }

    @Override
    public void close() throws IOException {
        Directories.delete(directory);
    }
}
