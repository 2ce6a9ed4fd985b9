// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class PairWarningsTest {
    @Test
    void givenAFollowersProblem_whenTwoNodesHaveIt_thenItIsShownOnceWithoutItsCommand() {
        var problem =
                new Problem(
                        Problem.Kind.ERROR,
                        "the source has no role. Next: clusterctl standby promote",
                        "");
        var report =
                new ServiceReport(
                        ServiceReport.Service.STANDBY,
                        "a",
                        ServiceReport.State.WORKING,
                        List.of(problem),
                        ServiceReport.Result.NONE);
        var info = new ServiceStatus(new ServiceStatus(List.of(), 1).adding(report), 1).fields();

        assertThat(PairWarnings.of(List.of(info, info)))
                .containsExactly(
                        "the follower a reports: the source has no role; see clusterctl check");
    }

    @Test
    void givenTwoActiveClusters_whenCompared_thenTheEarlierOneMustRejoin() {
        Pairing old = Pairing.parse("p,active,1,false");
        Pairing promoted = Pairing.parse("p,active,2,true");

        assertThat(PairWarnings.ofRoles(old, promoted).getFirst())
                .startsWith("both clusters accept writes")
                .endsWith("rejoin --save PLACE");
        assertThat(PairWarnings.ofRoles(promoted, old).getFirst()).contains("rejoin --seed OTHER");
        assertThat(PairWarnings.ofRoles(old, old.as(Pairing.Role.STANDBY))).isEmpty();
    }
}
