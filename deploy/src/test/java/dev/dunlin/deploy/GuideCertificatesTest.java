// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The certificates of the guides for plain servers. Python verifies strictly from version 3.13 on.
class GuideCertificatesTest {
    @ParameterizedTest
    @ValueSource(strings = {"three-servers.md", "six-servers.md"})
    void givenTheGuidesCommands_whenVerifiedStrictly_thenTheCertificatePasses(
            String page, @TempDir Path home) throws Exception {
        Needs.linux();
        Needs.program("openssl");
        String guide = Files.readString(Path.of("../docs/start", page));
        String create =
                Stream.of(guide.split("```(sh)?"))
                        .filter(block -> block.contains("openssl req"))
                        .findFirst()
                        .orElseThrow();
        String verify = "openssl verify -x509_strict -CAfile secrets/ca.crt secrets/node.crt";

        assertThat(new Shell(home).run(create + verify)).contains("node.crt: OK");
    }
}
