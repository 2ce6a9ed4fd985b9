// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrowthTest {
    @ParameterizedTest
    @CsvSource({
        "a LIMIT that does not limit,        10,  1,  1, false, true",
        "cache misses,                        2,  1,  1, false, false",
        "a larger reply,                     12, 10,  1, false, false",
        "the peer scans too,                 10,  1, 10, false, false",
        "quadratic,                         100, 10, 10, false, true",
        "no peer,                            10,  1,  0, false, true",
        "no peer and a job that is linear,   10,  1,  0, true,  false"
    })
    void givenTenTimesTheSize_whenTimeGrows_thenOnlyMoreThanJobAndPeerIsExcessive(
            String name,
            double time,
            double bytes,
            double peer,
            boolean linear,
            boolean excessive) {
        var growth =
                new Growth(
                        false, linear, result(1, 1, Math.signum(peer)), result(time, bytes, peer));

        assertThat(growth.excessive()).as(name).isEqualTo(excessive);
    }

    private static CaseResult result(double time, double bytes, double peer) {
        return new CaseResult(
                "family",
                "case",
                bytes,
                new CaseResult.Times("judged", List.of(3 * time)),
                peer == 0 ? List.of() : List.of(new CaseResult.Times("peer", List.of(peer))));
    }
}
