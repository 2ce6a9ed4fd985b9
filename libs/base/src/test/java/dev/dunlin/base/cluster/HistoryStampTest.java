// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import org.junit.jupiter.api.Test;

class HistoryStampTest {
    @Test
    void givenAStamp_whenItIsPutIntoAReplicationId_thenItIsReadBackAndNamesItsShard() {
        Seeds.forEach(
                200,
                random -> {
                    ShardId shard = ShardId.random(random);
                    var stamp = HistoryStamp.of(shard, random.nextLong(1L << 40));

                    String id = stamp.newReplicationId(random);

                    assertThat(id)
                            .matches("[0-9a-f]{40}")
                            .isNotEqualTo(stamp.newReplicationId(random));
                    assertThat(HistoryStamp.ofReplicationId(id)).isEqualTo(stamp);
                    assertThat(stamp.isForeignTo(shard)).isFalse();
                    assertThat(stamp.isForeignTo(ShardId.random(random))).isTrue();
                });
    }

    @Test
    void givenTheIdsOfOtherServers_whenRead_thenTheyHaveNoStampAndAreForeignToNoShard() {
        Seeds.forEach(
                200,
                random -> {
                    HistoryStamp stamp = HistoryStamp.ofReplicationId(Ids.random(random));

                    assertThat(stamp).isEqualTo(HistoryStamp.UNKNOWN);
                    assertThat(stamp.isForeignTo(ShardId.random(random))).isFalse();
                });
        assertThat(HistoryStamp.ofReplicationId("0".repeat(40))).isEqualTo(HistoryStamp.NONE);
    }
}
