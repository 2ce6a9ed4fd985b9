// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Roles that the simulation does not reach: forced promotions and followers of earlier releases leave them.
class SwitchoverViewTest {
    /// @param roles one for both shards, or one for each
    private static PrimaryReports cluster(int port, String roles) {
        List<String> words = List.of(roles.split(" ", -1));
        return PrimaryReports.of(
                List.of(
                        new SimulatedShard(
                                        port,
                                        SlotSet.parse("0-99"),
                                        false,
                                        Pairing.parse(words.getFirst()))
                                .report(1),
                        new SimulatedShard(
                                        port + 1,
                                        SlotSet.parse("100-16383"),
                                        false,
                                        Pairing.parse(words.getLast()))
                                .report(1)),
                null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "p,standby,1,false | p,active,3,true | NOT_BEGUN",
                "p,standby,1,false | p,standby,2,false | DECIDED",
                "p,active,2,false p,standby,1,false | p,standby,2,false | DECIDED",
                "p,standby,2,false | p,active,2,false p,standby,1,false | no switchover to this cluster",
                "p,active,2,true p,standby,1,false | p,demoted,1,false | no switchover to this cluster",
                "p,active,2,true | p,demoted,1,false | one cluster has stepped down",
                "p,active,2,false | p,demoted,1,false p,active,1,false | one cluster has stepped down",
                "p,active,1,false | p,active,2,true | both clusters accept writes: unless the other cluster",
                "p,active,2,true | p,active,1,false | both clusters accept writes: unless this cluster",
                "p,active,2,true | p,standby,2,true | FINISHED",
                "p,demoted,1,false | p,standby,1,false | this cluster is demoted",
                "p,standby,1,false ,none,0,false | p,demoted,1,false | the standby is not in sync",
                "p,standby,1,false | q,active,1,false | the two clusters are not a pair: check which cluster",
                ",none,0,false | p,standby,1,false | the two clusters are not a pair: clusterctl standby status"
            })
    void givenTheRolesOfBothClusters_whenASwitchoverStarts_thenItGoesOnOnlyWithoutALoss(
            String standby, String old, String expected) {
        String answer;
        try {
            answer = new SwitchoverView(cluster(7000, standby), cluster(8000, old)).stage().name();
        } catch (BackupException e) {
            answer = e.getMessage() + ": " + e.next();
        }

        assertThat(answer).startsWith(expected);
    }
}
