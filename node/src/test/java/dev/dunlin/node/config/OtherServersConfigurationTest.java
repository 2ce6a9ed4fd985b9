// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files with all directives of other servers, each with its default.
class OtherServersConfigurationTest {
    @ParameterizedTest
    @ValueSource(strings = {"redis-8.2", "redis-8.8", "valkey-9.1"})
    void givenAFileWithAllDirectivesOfAServer_whenANodeStartsWithIt_thenItKnowsThem(String server)
            throws Exception {
        Path file = Path.of("src/test/resources/golden/config", server + ".conf");

        Settings settings =
                CommandLine.parse(List.of(file.toString()), InputStream.nullInputStream())
                        .settings();

        assertThat(settings.get(Directives.PORT)).isEqualTo(6379);
    }
}
