// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The contract with our own nodes.
class DunlinClusterTest extends LocalClusterContract {
    @Override
    Path nodeBinary(Path directory) throws IOException {
        return DunlinNode.program(directory);
    }

    @Override
    boolean nodesCloseSlotsTheyLost() {
        return true;
    }

    @Override
    boolean mayBeDownAtAFailover() {
        return false;
    }

    @Override
    boolean replicasVote() {
        return true;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenAWrite_whenItsPrimaryIsKilledAndUpRuns_thenTheValueIsThere(boolean late)
            throws Exception {
        assertAWriteSurvivesAKill(late);
    }
}
