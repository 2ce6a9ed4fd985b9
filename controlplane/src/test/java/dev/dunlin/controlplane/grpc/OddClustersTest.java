// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.load.LatencyReader;
import dev.dunlin.controlplane.load.TrafficMeter;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.support.SupportBundle;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.workflow.FakeCluster;
import dev.dunlin.controlplane.workflow.FakeNodeClient;
import dev.dunlin.controlplane.workflow.Harness;
import dev.dunlin.controlplane.workflow.UntidyDrill;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Gives `status`, `check`, the checklist, the support bundle and the console's calls the states of the untidy drills, as [OddNodes] report them.
class OddClustersTest {
    private static final int SEEDS = Integer.getInteger("drills", Repetition.of(8, 200));
    private static final long FIRST = Long.getLong("drill", 1);
    private static final Pattern FAILED = Pattern.compile("not checked, because of [\\w .:]+");

    @TempDir Path temp;

    /// Each failure, and how to repeat it.
    private final Map<String, String> failures = new TreeMap<>();

    private long seed;
    private int states;
    private int answers;
    private int refusals;

    @Test
    void givenAnyStateWithOddFields_whenDiagnosed_thenNoCallAndNoCheckFails() throws Exception {
        for (seed = FIRST; seed < FIRST + SEEDS; seed++) {
            var random = new Random(new SplittableRandom(seed).nextLong());
            UntidyDrill.show(
                    Files.createTempDirectory(temp, "drill"),
                    seed,
                    cluster -> {
                        for (double rate : List.of(0.0, 0.03, 0.1, 0.3)) {
                            diagnose(
                                    cluster,
                                    OddNodes.around(new FakeNodeClient(cluster), random, rate));
                        }
                    });
        }

        assertThat(failures).isEmpty();
        assertThat(answers).isGreaterThan(5 * refusals);
    }

    private void diagnose(FakeCluster cluster, NodeClient client) {
        try {
            Path directory = Files.createTempDirectory(temp, "state");
            try (var harness = new Harness(directory, cluster, client)) {
                var log = new EventLog(directory);
                var events = new EventRecorder(log, () -> 1);
                var checks = new CheckService(harness.changes, harness.runner, client, log);
                // Events come from the difference between two polls.
                call(() -> console(harness, client, events));
                call(() -> console(harness, client, events));
                call(checks::check);
                call(checks::checklist);
                call(() -> checks.bundle().parts());
                // The load of 16,384 slots takes longer than all the rest.
                if (states++ % 9 == 0) {
                    call(() -> new SharedLoad(harness.changes).get(harness.changes.snapshot(), 10));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The console shows the same status as `clusterctl status`.
    private static List<Object> console(Harness harness, NodeClient client, EventRecorder events)
            throws Refused {
        ClusterSnapshot snapshot = harness.changes.snapshot();
        events.polled(snapshot, false);
        ClusterStatus status =
                ProtoMapper.status(
                        snapshot,
                        HealthChecks.run(snapshot, false),
                        List.of(),
                        Advice.of(),
                        harness.changes.drained(snapshot));
        Round round = harness.known.round();
        List<HostPort> nodes = snapshot.answering(_ -> true);
        var counted = new HashMap<HostPort, TrafficMeter.Counters>();
        new LatencyReader(client)
                .read(round, nodes)
                .forEach((node, durations) ->
                        counted.put(
                                node,
                                TrafficMeter.Counters.of(
                                        snapshot.answered(node).orElseThrow().info(), durations)));
        return List.of(
                status,
                new MetricSamples(snapshot, status, counted, 5).at(1),
                new SlowCommands(client, round).read(nodes, true));
    }

    private void call(Callable<Object> call) {
        try {
            FAILED.matcher(call.call().toString()).results().forEach(found -> fail(found.group()));
            answers++;
        } catch (Refused _) {
            refusals++;
        } catch (Exception e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            fail(
                    cause.getClass().getSimpleName()
                            + Stream.of(cause.getStackTrace())
                                    .filter(frame -> frame.getClassName().startsWith("dev.dunlin."))
                                    .limit(3)
                                    .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                                    .toList());
        }
    }

    private void fail(String what) {
        failures.putIfAbsent(what, "-Ddrills=1 -Ddrill=" + seed + "\n");
    }

    @Test
    void givenCopiesOnFormerMembers_whenBundled_thenTheirFindingsNameTheNodes() throws Exception {
        var findings = new ArrayList<String>();
        for (long drill = 1; drill <= 4; drill++) {
            UntidyDrill.show(
                    Files.createTempDirectory(temp, "drill"),
                    drill,
                    cluster -> findings.addAll(bundledFindings(cluster)));
        }

        assertThat(findings)
                .filteredOn(json -> json.contains("LOST_NODE_") || json.contains("DATA_SET_ASIDE"))
                .isNotEmpty()
                .allMatch(json -> json.contains("\"nodes\":[\"192.0.2."));
    }

    private List<String> bundledFindings(FakeCluster cluster) {
        try {
            Path directory = Files.createTempDirectory(temp, "state");
            var client = new FakeNodeClient(cluster);
            try (var harness = new Harness(directory, cluster, client)) {
                return new CheckService(
                                harness.changes, harness.runner, client, new EventLog(directory))
                        .bundle().parts().stream()
                                .filter(part -> part.section().equals("findings"))
                                .map(SupportBundle.Part::json)
                                .toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
