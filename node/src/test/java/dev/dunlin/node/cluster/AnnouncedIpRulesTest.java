// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static dev.dunlin.node.cluster.AnnouncedIpRules.Outcome.MOVED;
import static dev.dunlin.node.cluster.AnnouncedIpRules.Outcome.UNCHANGED;
import static dev.dunlin.node.cluster.AnnouncedIpRules.Outcome.UNRESOLVED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.cluster.AnnouncedIpRules.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnnouncedIpRulesTest {
    private final AnnouncedIpRules rules = new AnnouncedIpRules("a.example", "10.0.0.1", 0);
    private long nowMs;

    /// {@return the outcome of each lookup in this time, while DNS answers with `ips`}
    private List<Outcome> run(int seconds, String... ips) {
        var outcomes = new ArrayList<Outcome>();
        for (int tick = 0; tick < seconds * 10; tick++) {
            nowMs += 100;
            rules.startLookup(nowMs)
                    .ifPresent(name -> outcomes.add(rules.answered(name, List.of(ips), nowMs)));
        }
        return outcomes;
    }

    @Test
    void givenDnsThatFollowsLate_whenItHasTheNewAddress_thenThatIsAnnounced() {
        assertThat(run(3, "10.0.0.1")).containsExactly(UNCHANGED, UNCHANGED, UNCHANGED);
        assertThat(run(1, "10.0.0.2")).containsExactly(MOVED);
        assertThat(rules.ip()).isEqualTo("10.0.0.2");

        run(60, "10.0.0.2");
        assertThat(run(60, "10.0.0.2")).hasSize(12);
        assertThat(run(5, "10.0.0.3")).containsOnlyOnce(MOVED);
    }

    @Test
    void givenAnswersThatShowNoMove_whenTheyLast_thenTheAddressStays() {
        assertThat(run(5, "10.0.0.9", "10.0.0.1")).containsOnly(UNCHANGED);
        assertThat(run(5, "127.0.1.1")).containsOnly(UNCHANGED);
        assertThat(run(200)).containsOnlyOnce(UNRESOLVED).doesNotContain(MOVED);
        assertThat(rules.ip()).isEqualTo("10.0.0.1");
    }

    @Test
    void givenALookupInProgress_whenTheSettingChanges_thenItsAnswerIsIgnored() {
        assertThat(rules.startLookup(1000)).contains("a.example");
        assertThat(rules.startLookup(9000)).isEmpty();

        rules.configure("FD00:0::7", 9000);

        assertThat(rules.answered("a.example", List.of("10.0.0.2"), 9000)).isEqualTo(UNCHANGED);
        assertThat(rules.ip()).isEqualTo("fd00::7");
        assertThat(rules.startLookup(99_000)).isEmpty();
    }
}
