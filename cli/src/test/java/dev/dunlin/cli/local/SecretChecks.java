// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The places where a secret must not show.
final class SecretChecks {
    private SecretChecks() {}

    /// {@return the command line that everybody on the machine can see}
    static String arguments(long pid) throws IOException {
        return Files.readString(Path.of("/proc/" + pid + "/cmdline"));
    }

    /// Fails if a file below `directory` has one of the secrets, unless it is in a directory called `secrets`.
    static void assertNoFileHas(Path directory, String... secrets) throws IOException {
        try (var files = Files.walk(directory)) {
            assertThat(
                            files.filter(Files::isRegularFile)
                                    .filter(file -> !file.toString().contains("/secrets/")))
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(file)
                                    .content(StandardCharsets.ISO_8859_1)
                                    .doesNotContain(secrets));
        }
    }
}
