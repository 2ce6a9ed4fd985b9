// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.v1.SlowCommand;
import java.util.ArrayList;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class SlowCommandsTest {
    private static SlowCommand slow(String name, long microseconds) {
        return SlowCommand.newBuilder()
                .setCommand(name)
                .setDurationMicroseconds(microseconds)
                .build();
    }

    @Test
    void givenManySlowPolls_whenTheListIsCut_thenAClientsCommandStaysInItsOrder() {
        var commands = new ArrayList<>(Collections.nCopies(300, slow("INFO", 90_000)));
        commands.add(slow("KEYS", 11_000));

        assertThat(SlowCommands.slowest(commands)).hasSize(200).endsWith(slow("KEYS", 11_000));
    }
}
