// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.testkit.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
                .map(Advice::text)
                .containsExactly(
                        "the follower a reports: the source has no role; see clusterctl check");
    }

    @Test
    void givenPrimariesThatDoNotAnswer_whenAsked_thenEachIsAWarning() throws IOException {
        List<String> addresses = Ports.free(2).stream().map(port -> "127.0.0.1:" + port).toList();
        List<PairStatus.Shard> shards =
                addresses.stream()
                        .map(address -> new PairStatus.Shard(address, "", "", 0, 0, "", 0))
                        .toList();
        var status =
                new PairStatus(Pairing.NONE, true, true, shards, null, "", "", List.of(), null);

        try (var servers =
                new Servers(addresses, new NodeLogin("", "", null, null), Duration.ZERO)) {
            assertThat(PairWarnings.read(servers, status))
                    .hasSize(2)
                    .allMatch(text -> text.text().startsWith("warnings may be missing"));
        }
    }

    @Test
    void givenAPrimaryThatHasJustBecomeAReplica_whenAsked_thenItDoesNotWaitForARole() {
        assertThat(PairWarnings.of(List.of(Map.of("write_refusal", "READONLY")))).isEmpty();
        assertThat(
                        PairWarnings.of(
                                List.of(
                                        Map.of(
                                                "write_refusal",
                                                "READONLY",
                                                "standby_partner_answer",
                                                "has-data"))))
                .hasSize(1);
    }

    @Test
    void givenTwoActiveClusters_whenCompared_thenTheEarlierOneMustRejoin() {
        Pairing old = Pairing.parse("p,active,1,false");
        Pairing promoted = Pairing.parse("p,active,2,true");

        assertThat(PairWarnings.ofRoles(old, promoted).getFirst().text())
                .startsWith("both clusters accept writes")
                .endsWith("rejoin --save PLACE");
        assertThat(PairWarnings.ofRoles(promoted, old).getFirst().text())
                .contains("rejoin --seed OTHER");
        assertThat(PairWarnings.ofRoles(old, old.as(Pairing.Role.STANDBY))).isEmpty();
    }
}
