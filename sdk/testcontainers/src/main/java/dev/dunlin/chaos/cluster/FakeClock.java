// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The wall clock of one node, shifted by libfaketime. The monotonic clock stays real.
///
/// @param preload the library
/// @param file holds the offset; the library reads it once a second
record FakeClock(Path preload, Path file) {
    /// {@return libfaketime for programs with threads, where Debian and Fedora install it}
    static Optional<Path> library() {
        return Stream.of("lib/x86_64-linux-gnu", "lib/aarch64-linux-gnu", "lib64", "lib")
                .map(dir -> Path.of("/usr", dir, "faketime/libfaketimeMT.so.1"))
                .filter(Files::exists)
                .findFirst();
    }

    static FakeClock create(Path dir) {
        var clock =
                new FakeClock(
                        library()
                                .orElseThrow(() ->
                                        new HarnessException(
                                                "libfaketime is not installed; run bin/dev setup")),
                        dir.resolve("offset"));
        clock.set(Duration.ZERO);
        return clock;
    }

    Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", preload.toString(),
                "FAKETIME_TIMESTAMP_FILE", file.toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "DONT_FAKE_MONOTONIC", "1",
                // With this fix, the timed waits of a JVM return at once and its threads spin.
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "NO_FAKE_STAT", "1");
    }

    synchronized void set(Duration offset) {
        try {
            Path next =
                    Files.writeString(
                            file.resolveSibling("next"),
                            String.format(Locale.ROOT, "%+.3f\n", offset.toMillis() / 1e3));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new HarnessException("cannot write " + file, e);
        }
    }
}
