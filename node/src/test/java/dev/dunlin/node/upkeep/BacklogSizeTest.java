// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Settings;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BacklogSizeTest {
    @ParameterizedTest
    @CsvSource({
        "0, 4096, 1, , 64",
        "1228mb, 217, 1, , 64",
        "256mb, 217, 1, , 8",
        "100mb, 4096, 1, , 1",
        "0, 48, 1, , 16",
        "0, 4096, 64, , 4",
        "0, 4096, 1024, , 1",
        "100mb, 48, 64, 64mb, 64",
        "0, 4096, 1, 1mb, 1"
    })
    void givenANodesMemory_whenNoBacklogSizeIsSet_thenTheDefaultFitsIt(
            String maxMemory, long directMb, int nodes, String given, long expectedMb) {
        var settings = new Settings();
        settings.nodesInProcess(nodes);
        settings.parse("maxmemory", List.of(maxMemory));
        if (given != null) {
            settings.parse("repl-backlog-size", List.of(given));
        }

        assertThat(BacklogSize.of(settings, new BufferShares(directMb << 20)).wantedBytes())
                .isEqualTo(expectedMb << 20);
    }
}
