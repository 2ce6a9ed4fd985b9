// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The contract with redis-server as nodes: the reference that defines what the protocol means.
@SuppressWarnings("JUnitMethodInvoked") // An override only adds a tag.
class RedisServerClusterTest extends LocalClusterContract {
    @Override
    Path nodeBinary(Path directory) {
        return Needs.program("redis-server");
    }

    @Override
    boolean nodesCloseSlotsTheyLost() {
        return false;
    }

    @Override
    boolean mayBeDownAtAFailover() {
        return true;
    }

    @Override
    boolean replicasVote() {
        return false;
    }

    // These are about starting and stopping processes. The usual run has them with Dunlin.

    @Test
    @Tag(Repetition.TAG)
    @Override
    void givenTheControlPlaneIsKilledInMidMove_whenItIsBack_thenTheMoveGoesOn() throws Exception {
        super.givenTheControlPlaneIsKilledInMidMove_whenItIsBack_thenTheMoveGoesOn();
    }

    @Test
    @Tag(Repetition.TAG)
    @Override
    void givenAPrimaryIsKilled_whenUpRunsAgain_thenItIsBackAsAReplica() throws Exception {
        super.givenAPrimaryIsKilled_whenUpRunsAgain_thenItIsBackAsAReplica();
    }

    @Test
    @Tag(Repetition.TAG)
    @Override
    void givenAClusterThatWasStopped_whenStartedAgain_thenItsTopologyIsTheSame() throws Exception {
        super.givenAClusterThatWasStopped_whenStartedAgain_thenItsTopologyIsTheSame();
    }
}
