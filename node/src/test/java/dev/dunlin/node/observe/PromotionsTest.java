// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PromotionsTest {
    private static final NodeId FORMER = new NodeId("a".repeat(40));

    @ParameterizedTest
    @CsvSource({
        ",        0,     true,  failure, 3000",
        "PLANNED, 19900, false, planned, 100",
        "PLANNED, 19900, true,  failure, 3000",
        "PLANNED, 5000,  true,  failure, 3000",
        "FORCED,  19900, false, forced,  100",
        "FORCED,  19900, true,  forced,  3000"
    })
    void givenARequestOrNone_whenPromoted_thenCauseAndDurationFollow(
            Promotions.@Nullable Cause requested,
            long requestedMs,
            boolean primaryFailed,
            String cause,
            String durationMs) {
        var promotions = new Promotions();

        if (requested != null) {
            promotions.requested(requested, requestedMs);
        }
        assertThat(promotions.fields(20_000)).isEmpty();

        promotions.promoted(FORMER, primaryFailed, 17_000, Promotions.Loss.POSSIBLE, 7, 90, 20_000);

        assertThat(promotions.fields(20_500))
                .containsEntry("promotion_cause", cause)
                .containsEntry("promotion_loss", cause.equals("planned") ? "none" : "possible")
                .containsEntry("promotion_data_time_ms", "7")
                .containsEntry("promotion_missed_bytes", cause.equals("planned") ? "0" : "90")
                .containsEntry("promotion_duration_ms", durationMs)
                .containsEntry("promotion_ms_ago", "500");
    }
}
