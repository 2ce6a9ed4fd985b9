// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.Smoke;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.report.JsonFile;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the clients and the judging of the Kubernetes trial against a cluster of local processes. The primary is not killed, because Lettuce with its
/// default settings would then wait a minute for the outstanding reply, whatever the server is.
@SystemTest
class ClientsSmokeTest {
    private static final ClusterSettings SETTINGS = new ClusterSettings(3, 1, 2000, Map.of());

    @TempDir private Path folder;
    @AutoClose private final Target target = Targets.open("process");
    @AutoClose private Clients clients;
    private Cluster cluster;

    @BeforeEach
    void startClients() {
        cluster = Cluster.form(target, Smoke.dunlin(), SETTINGS);
        InetSocketAddress node = cluster.node("n2").address();
        ClientPlace here = Clients.here(List.of(), folder, folder);
        here.open();
        clients = new Clients(here, node.getHostString(), node.getPort(), 0, folder);
        clients.all().forEach(ClientWorkload::startProgram);
    }

    @Test
    void
            givenBothClientsWrite_whenAPrimaryHandsOverAndKeysAreDeleted_thenTheLossAndALongGapFailTheirSteps() {
        JsonNode handOver =
                step(
                        "hand-over",
                        120_000,
                        () -> {
                            assertThat(clients.awaitRound(StepSchedule.ROUND)).isEmpty();
                            try (NodeProbe replica = cluster.probe(cluster.node("n4"))) {
                                assertThat(replica.invoke("CLUSTER", "FAILOVER").isOk()).isTrue();
                                Await.until(
                                        "n4 leads",
                                        () -> replica.myself().map(NodeLine::leads).orElse(false));
                            }
                        });
        JsonNode flush =
                step(
                        "flush",
                        120_000,
                        () -> {
                            try (NodeProbe primary = cluster.probe(cluster.node("n2"))) {
                                assertThat(primary.invoke("FLUSHALL").isOk()).isTrue();
                            }
                        });
        JsonNode late = step("late", 1, () -> {});
        JsonNode read = step(Steps.READ, 0, () -> Steps.read(clients));

        assertThat(List.of(handOver, flush, late, read))
                .extracting(step -> step.path("held").asBoolean())
                .containsExactly(true, false, false, true);
        assertThat(handOver.findValuesAsText("client")).containsExactly("lettuce", "redis-py");
        // The gap cannot be shorter than the pause between two writes.
        assertThat(handOver.findValues("longestGapMs")).allMatch(ms -> ms.asLong() >= 5);
        assertThat(flush.findValues("lost"))
                .hasSize(2)
                .allMatch(lost -> lost.size() > Clients.KEYS / 4);
    }

    private JsonNode step(String name, long gapMs, Runnable action) {
        var schedule =
                new StepSchedule(
                        name,
                        clients,
                        () -> {
                            action.run();
                            return GapLimit.planned(gapMs);
                        },
                        List::of);
        var experiment = new Experiment(name, "", List.copyOf(clients.all()), schedule);
        ObjectNode entry = JsonFile.list().objectNode();
        schedule.describe(
                Runner.run(
                        new RunPlan(
                                experiment,
                                Smoke.dunlin(),
                                "process",
                                SETTINGS,
                                1,
                                folder.resolve(name),
                                "")),
                entry);
        return entry;
    }
}
