// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterRoleTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1,p,active,1,false  | p,active,1,false  | p,demoted,1,false | p,demoted,1,false
                    1,p,demoted,1,false | p,demoted,1,false | p,active,1,false  | p,active,1,false
                    1,p,demoted,1,false | ,none,0,false     | p,active,1,false  | p,demoted,1,false
                    1,p,active,2,true   | ,none,0,false     | p,standby,1,false | p,active,2,true
                    1,p,active,2,true   | p,active,2,true   | ,none,0,false     | ,none,0,false
                    1,p,standby,7,false | p,standby,7,false | q,standby,1,false | q,standby,1,false
                    """)
    void givenACommandForOneShard_whenAllNodesHaveHeardOfIt_thenOnlyANewerRoleCounts(
            String stored, String before, String next, String expected) {
        ClusterRole old = ClusterRole.parse(stored);
        ClusterRole changed = old.after(Pairing.parse(before), Pairing.parse(next));

        assertThat(changed.pairing()).hasToString(expected);
        assertThat(old.merge(changed)).isEqualTo(changed.merge(old)).isEqualTo(changed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0,,none,0,false     | p,standby,1,false | p,standby,1,false | p,standby,1,false
                    1,p,standby,1,false | ,none,0,false     | p,standby,1,false | p,standby,1,false
                    1,p,demoted,1,false | p,active,1,false  | p,demoted,1,false | p,demoted,1,false
                    1,p,standby,2,false | q,active,9,false  | p,standby,2,false | p,standby,2,false
                    1,p,standby,1,false | p,active,2,true   | p,active,2,true   | p,active,2,true
                    2,p,active,1,false  | p,demoted,1,false | p,active,1,false  | p,demoted,1,false
                    1,p,active,1,false  | ,none,0,false     | p,active,1,false  | ,none,0,false
                    2,,none,0,false     | p,active,1,false  | ,none,0,false     | p,active,1,false
                    """)
    void givenARoleInTheData_whenItIsLoaded_thenOldDataMakesNoShardActive(
            String stored, String inData, String ofCluster, String forClients) {
        ClusterRole role = ClusterRole.parse(stored);
        Pairing shard = Pairing.parse(inData);

        assertThat(role.seeing(shard).pairing()).hasToString(ofCluster);
        assertThat(role.enforcedOn(shard)).hasToString(forClients);
    }
}
