// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.DirectiveSource;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterRulesTest {
    @ParameterizedTest
    @CsvSource({"1, true", "2, false", "3, true"})
    void givenAnInterruptedCreation_whenItGoesOn_thenAllVoteUnlessThereAreTwoMachines(
            int machines, boolean allVote) {
        var layout =
                new Layout(
                        IntStream.range(0, 3)
                                .mapToObj(shard ->
                                        List.of(
                                                new HostPort("a", 7000 + shard),
                                                new HostPort("b", 7000 + shard)))
                                .toList(),
                        null);
        var unchosen = new DirectiveSource(Voting.PRIMARIES, "", null, 0, false);
        var observation =
                new ClusterObservation(
                        Topology.EMPTY,
                        Map.of(),
                        false,
                        false,
                        Platform.Facts.NONE,
                        List.of(),
                        new DirectiveRules.Facts(
                                Map.of(Voting.DIRECTIVE, List.of(unchosen)),
                                Set.of(),
                                machines,
                                null),
                        RecoveryRules.Outage.NONE,
                        Optional.empty(),
                        false);

        assertThat(VoterRules.decide(layout, observation) != null).isEqualTo(allVote);
    }
}
