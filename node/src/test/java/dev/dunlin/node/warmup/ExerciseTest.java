// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// One refused request would end each warm-up, and leave the launcher without a class cache.
class ExerciseTest {
    @Test
    void givenAScratchCluster_whenItGetsAllUsualRequests_thenNoneIsRefused() throws IOException {
        try (var nodes = new ScratchNodes();
                var exercise = new Exercise(nodes.startCluster(ScratchNodes.OWNER, List.of()))) {
            while (exercise.rounds() < UsualRequests.OTHERS.size()) {
                assertThatCode(exercise::round).doesNotThrowAnyException();
            }
        }
    }
}
