// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PhraseTest {
    /// A new phrase adds a line. A changed line breaks a rolling upgrade, or the reading of stored journals.
    private static final String RELEASED =
            """
            TRY_AGAIN [, try again]
            THEN_TRY_AGAIN [, then try again]
            SEND_TO_PRIMARY [Send the command to its primary]
            NOT_IN_SYNC_SET [This replica is not in the in-sync set]
            NO_DATA_SET [ERR This replica has no complete data set]
            KEY [ (key ']
            VALUE_TOO_LONG [A value is too long to be sent]
            SLOW_TARGET_REPLICAS [Replicas of the target node]
            FAILED_TARGET_REPLICA [ of the target node has failed]
            ONLY_FROM_OWN_KIND [of its own kind]
            TOO_MANY_CHANGES [Too many keys]
            TIMED_OUT_BEFORE_END [Timed out before]
            TIMED_OUT_AT_LONG_VALUES [Timed out while]
            NO_ROLE [This shard has no role]
            STANDBY [against a standby cluster]
            BAD_DIRECTIVE [Bad directive or wrong number of arguments]
            WARMING_UP [ warming up]
            RETRY [ (try ]
            IS_ASYNC [the cluster is async, so it can lose acknowledged writes; ]
            IS_LOST [ is lost]
            ARE_LOST [ are lost]
            MAY_BE_LOST [ may be lost]
            """;

    @Test
    void givenThePhrases_whenListed_thenTheyAreThoseThatOtherReleasesKnow() {
        assertThat(Stream.of(Phrase.values()).map(each -> each.name() + " [" + each + "]"))
                .containsExactlyElementsOf(RELEASED.lines().toList());
    }
}
