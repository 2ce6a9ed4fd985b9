// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PairingTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ",none,0,false | p,active,1,false | PAIR ROLE",
                ",none,0,false | p,standby,1,false | ROLE",
                ",none,0,false | 0,demoted,0,false | DEMOTE ROLE",
                "0,demoted,0,false | ,none,0,false | ROLE",
                "0,demoted,0,false | p,standby,3,true | ROLE",
                "p,active,2,false | ,none,0,false | ROLE",
                "p,active,2,false | p,demoted,2,false | DEMOTE ROLE",
                "p,active,2,false | p,demoted,1,false | ''",
                "p,active,2,false | q,demoted,3,true | ''",
                "p,active,2,false | 0,demoted,0,false | ROLE",
                "p,demoted,2,false | p,active,2,false | ROLE",
                "p,demoted,2,false | p,active,1,false | ''",
                "p,demoted,2,false | p,standby,3,false | ROLE",
                "p,demoted,2,false | ,none,0,false | ''",
                "p,standby,2,false | p,active,3,false | ROLE",
                "p,standby,2,false | p,active,2,false | ''",
                "p,standby,2,false | p,demoted,3,true | ROLE",
                "p,standby,2,false | q,standby,1,false | ROLE",
                "p,standby,2,false | ,none,0,false | ''",
            })
    void givenTwoRoles_whenOneIsToFollowTheOther_thenOnlyTheseSubcommandsMay(
            String now, String next, String verbs) {
        assertThat(
                        Stream.of(Pairing.Verb.values())
                                .filter(verb ->
                                        Pairing.parse(now).allows(verb, Pairing.parse(next)))
                                .map(Pairing.Verb::name)
                                .collect(Collectors.joining(" ")))
                .isEqualTo(verbs);
    }

    @Test
    void givenAPartner_whenTheRoleChangesOrALateNoteComes_thenOnlyAnotherPairOrRevisionEndsIt() {
        Pairing active = Pairing.parse("p,active,1,false");
        Partner first = Partner.UNKNOWN.naming("b".repeat(40), List.of("b:1"));
        Partner second = first.naming("a".repeat(40), List.of("a:1"));
        FeedState state = FeedState.of("f", "h").paired(active);
        state = state.noting(state.notes().naming(second).naming(first));

        assertThat(state.paired(active.next(Pairing.Role.STANDBY, false)).notes().partner())
                .isEqualTo(new Partner("a".repeat(40), 2, List.of("a:1")));
        assertThat(state.paired(Pairing.FENCED).notes().partner()).isEqualTo(Partner.UNKNOWN);
    }
}
