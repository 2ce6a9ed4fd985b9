// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.node.replication.log.ReplicationId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncLossRulesTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private ReplicationId history(long epoch) {
        return new ReplicationId(new HistoryStamp(1, epoch).newReplicationId(random));
    }

    /// The node has 100 bytes of a history of epoch 5. An epoch of -1 is that of a Redis.
    @ParameterizedTest
    @CsvSource({
        "6, 900, 100, NONE",
        "5, 900, 100, NONE",
        "6, 900, 90, LAST_WRITES",
        "6, 90, 90, LAST_WRITES",
        "7, 900, -1, UNKNOWN",
        "-1, 90, -1, UNKNOWN",
        "5, 900, 90, PRIMARY_WENT_BACK",
        "5, 900, -1, PRIMARY_WENT_BACK",
        "6, 90, -1, PRIMARY_WENT_BACK"
    })
    void givenAnotherHistory_whenItIsOffered_thenOnlyALossWithoutAFailoverIsCertain(
            long epoch, long offset, long shared, SyncLossRules.Loss expected) {
        var offer =
                new PsyncHandshake.Action.FullSync(
                        Optional.of(history(epoch)),
                        offset,
                        shared < 0 ? OptionalLong.empty() : OptionalLong.of(shared));

        assertThat(SyncLossRules.of(history(5), 100, 0, offer)).isEqualTo(expected);
        assertThat(SyncLossRules.of(ReplicationId.DIVERGED, 100, 0, offer))
                .isEqualTo(SyncLossRules.Loss.UNKNOWN);
    }

    /// The node knows 80 of its 100 bytes to be committed.
    @ParameterizedTest
    @CsvSource({"900, 80, false", "900, 79, true", "80, -1, false", "79, -1, true"})
    void givenCommittedWrites_whenAnOfferLacksOne_thenThatIsTheLoss(
            long offset, long shared, boolean lost) {
        var offer =
                new PsyncHandshake.Action.FullSync(
                        Optional.of(history(6)),
                        offset,
                        shared < 0 ? OptionalLong.empty() : OptionalLong.of(shared));

        assertThat(
                        SyncLossRules.of(history(5), 100, 80, offer)
                                == SyncLossRules.Loss.COMMITTED_WRITES)
                .isEqualTo(lost);
    }
}
