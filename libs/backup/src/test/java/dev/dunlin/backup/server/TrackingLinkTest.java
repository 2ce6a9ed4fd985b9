// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.secrets.NodeLogin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrackingLinkTest {
    @Test
    void givenAServerAboveItsMaxmemory_whenItRefusesToSubscribe_thenMoreMemoryIsAdvised()
            throws IOException {
        try (var server =
                        new FakeServer(
                                null,
                                command ->
                                        command.getFirst().equals("SUBSCRIBE")
                                                ? "-OOM command not allowed\r\n"
                                                : "+OK\r\n");
                var source =
                        new Servers(
                                List.of(server.address().toString()),
                                new NodeLogin("", "token", null, null),
                                Duration.ZERO);
                Link link = source.connect(server.address())) {
            assertThatThrownBy(() -> TrackingLink.subscribe(link))
                    .isInstanceOfSatisfying(
                            BackupException.class,
                            e -> assertThat(e.advice().text()).contains("maxmemory"));
        }
    }
}
