// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The files that have to repeat the root POM's version. `bin/dev version NEW` sets it in all of them.
class VersionTest {
    private static final Pattern OF_DUNLIN =
            Pattern.compile("(?s)<groupId>dev\\.dunlin</groupId>.*?<version>([^<]+)<");

    private static String versionIn(String file) throws IOException {
        return OF_DUNLIN
                .matcher(Files.readString(Checkout.path(file)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    @Test
    void givenTheRootPom_whenOtherFilesNameTheVersion_thenItIsTheSame() throws IOException {
        String version = versionIn("pom.xml");

        for (String file :
                List.of(
                        "sdk/bom/pom.xml",
                        "sdk/lettuce/README.md",
                        "sdk/test/consumers/pom.xml",
                        "docs/applications/testing.md")) {
            assertThat(versionIn(file)).as(file).isEqualTo(version);
        }
        assertThat(Files.readString(Checkout.path("sdk/ioredis/package.json")))
                .contains("\"version\": \"" + version + "\"");
        // Python spells a suffix differently.
        assertThat(Files.readString(Checkout.path("sdk/redis-py/pyproject.toml")))
                .contains("\nversion = \"" + version.replaceFirst("-.*", ""));
        assertThat(Files.readString(Checkout.path("deploy/compose/compose.yaml")))
                .contains("dunlin:" + version + "}");
        assertThat(Files.readString(Checkout.path("deploy/helm/dunlin/Chart.yaml")))
                .contains("\nversion: " + version + "\n", "\nappVersion: \"" + version + "\"\n");
    }
}
