// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.Workload;
import java.util.List;
import org.junit.jupiter.api.Test;

class GridTest {
    @Test
    void givenSetAndAnotherCommand_whenAnOverviewIsMade_thenOnlySetHasSeveralCells() {
        assertThat(Grid.overview(List.of(Command.SET, Command.LPUSH), 9))
                .containsExactlyInAnyOrder(
                        new Workload(Command.SET, 1, 50, 64, 9),
                        new Workload(Command.SET, 1, 200, 64, 9),
                        new Workload(Command.SET, 16, 50, 64, 9),
                        new Workload(Command.SET, 64, 50, 64, 9),
                        new Workload(Command.LPUSH, 16, 50, 3, 9));
    }
}
