// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DesiredLayoutTest {
    private static final DesiredLayout WISH = new DesiredLayout(3, 1);
    private static final String WHOLE =
            """
            a1 10.0.0.1:6379@16379,h1 myself,master - 0 1 1 connected 0-5460
            a2 10.0.0.2:6379@16379,h2 master - 0 1 2 connected 5461-10922
            a3 10.0.0.3:6379@16379,h3 master - 0 1 3 connected 10923-16383
            b1 10.0.0.4:6379@16379,h4 slave a1 0 1 1 connected
            b2 10.0.0.5:6379@16379,h5 slave a2 0 1 2 connected
            b3 10.0.0.6:6379@16379,h6 slave a3 0 1 3 connected
            """;

    @Test
    void givenTheWantedCluster_whenCompared_thenNothingIsMissing() {
        assertThat(WISH.missing(WHOLE)).isEmpty();
    }

    @Test
    void givenASlotIsMoving_whenCompared_thenThatIsSaid() {
        assertThat(WISH.missing(WHOLE.replace("0-5460", "0-5460 [7->-a2]")))
                .containsExactly("a slot is being moved");
    }

    @Test
    void givenAReplicaFollowsTheWrongPrimary_whenCompared_thenBothShardsAreNamed() {
        assertThat(WISH.missing(WHOLE.replace("slave a3", "slave a2")))
                .containsExactly(
                        "10.0.0.2 has 2 replicas, not 1", "10.0.0.3 has 0 replicas, not 1");
    }

    @Test
    void givenANewShardIsBeingFilled_whenCompared_thenItIsNotYetThere() {
        String filling =
                WHOLE.replace("10923-16383", "10923-16370")
                        + "a4 10.0.0.7:6379@16379 master - 0 1 4 connected 16371-16383\n"
                        + "b4 10.0.0.8:6379@16379 slave a4 0 1 4 connected\n";

        assertThat(new DesiredLayout(4, 1).missing(filling))
                .containsExactly("10.0.0.7 has only 13 slots");
        assertThat(WISH.missing(filling))
                .contains("the cluster has 8 nodes, not 6", "4 primaries have slots, not 3");
    }

    @Test
    void givenAFailedPrimaryAndUncoveredSlots_whenCompared_thenBothAreSaid() {
        String failed = WHOLE.replace("h3 master", "h3 master,fail").replace("-16383", "-16000");

        assertThat(WISH.missing(failed)).hasSize(2).contains("383 slots have no owner");
    }
}
