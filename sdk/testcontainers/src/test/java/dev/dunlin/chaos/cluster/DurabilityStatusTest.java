// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurabilityStatusTest {
    private static final String SETTLED =
            """
            durability_mode:lossless
            durability_state:ok
            durability_in_sync:1
            durability_members:a,b
            durability_keepers:a,c,d
            durability_next_keepers:
            durability_migrations:0
            """;

    @Test
    void givenACompleteSet_whenChecked_thenItHasSettled() {
        assertThat(DurabilityStatus.parse(SETTLED.replace("\n", "\r\n")).problem(List.of("b")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "mode:switching, switching",
        "state:waiting-for-keepers, waiting-for-keepers",
        "in_sync:0, not in the in-sync set",
        "members:a, lacks b",
        "migrations:1, migration"
    })
    void givenOneOpenPoint_whenChecked_thenItIsNamed(String line, String problem) {
        var status = DurabilityStatus.parse(SETTLED + "durability_" + line);

        assertThat(status.problem(List.of("b")).orElse("")).contains(problem);
    }

    @Test
    void givenNoReply_whenChecked_thenTheNodeIsNoMember() {
        assertThat(DurabilityStatus.parse("").isInSync()).isFalse();
        assertThat(DurabilityStatus.parse("").hasMember("")).isFalse();
    }

    @Test
    void givenAChangeOfKeepers_whenChecked_thenMembersAndBothListsAreNeeded() {
        var status = DurabilityStatus.parse(SETTLED + "durability_next_keepers:a,c,e");

        assertThat(List.of("b", "d", "e", "f"))
                .filteredOn(status::needs)
                .containsExactly("b", "d", "e");
    }
}
