// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.testkit.NodeProgram;
import dev.dunlin.testkit.SystemTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@SystemTest
class MutualTlsTest {
    @Test
    void givenADunlinNode_whenTheGeneratorHasACertificate_thenItsWritesArrive() throws Exception {
        var dunlin = new ServerSpec("dunlin", NodeProgram.command(List.of()));
        try (var server =
                        ServerProcess.startWithTls(dunlin, Pinning.none(), SelfSigned.Kind.MUTUAL);
                var generator = server.connect(new Workload(Command.SET, 1, 1, 3, 10))) {
            generator.sendAll();

            assertThat(server.control().info("keyspace", "db0")).startsWith("keys=10,");
        }
    }
}
