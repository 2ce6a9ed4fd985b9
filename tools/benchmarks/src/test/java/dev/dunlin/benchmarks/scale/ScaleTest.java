// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScaleTest {
    private final StringWriter output = new StringWriter();

    @Test
    void givenAScenario_whenPlanned_thenItsReferencesRunFirst() {
        assertThat(plan("full.save"))
                .containsExactly(
                        "full.save redis async 0.1",
                        "full.save dunlin async 0.1",
                        "full.save dunlin lossless 0.1",
                        "full.save redis async 1.0",
                        "full.save dunlin async 1.0",
                        "full.save dunlin lossless 1.0");
    }

    @Test
    void givenNamesAndOptions_whenPlanned_thenOnlyTheseRun() {
        assertThat(plan("tls,cache", "--size=0.01", "--durability=lossless"))
                .containsExactly(
                        "cache.shift dunlin lossless 0.01", "clients.tls dunlin lossless 0.01");
        assertThat(plan("soak")).containsExactly("soak.churn dunlin async 1.0");
        assertThat(plan())
                .contains("nodes.failover redis async 1.0")
                .noneMatch(run -> run.startsWith("soak") || run.startsWith("pressure"));
    }

    @Test
    void givenSeeds_whenPlanned_thenEachRunsOnRedisFirstAndAtOneSize() {
        assertThat(plan("pressure", "--seeds=7-8"))
                .containsExactly(
                        "pressure.7 redis async 1.0",
                        "pressure.7 dunlin lossless 1.0",
                        "pressure.8 redis async 1.0",
                        "pressure.8 dunlin async 1.0");
        assertThat(plan("pressure", "--seeds=40,3", "--server=dunlin"))
                .containsExactly("pressure.40 dunlin async 1.0", "pressure.3 dunlin lossless 1.0");
        assertThat(plan("pressure", "--seeds=1-30", "--server=dunlin"))
                .hasSize(30)
                .filteredOn(run -> run.contains("lossless"))
                .hasSize(15);
        assertThat(plan("pressure", "--server=redis")).hasSize(5);
    }

    @Test
    void givenAWrongCommandLine_whenRun_thenItSaysWhatIsWrong() {
        Map.of(
                        "keys.fly",
                        "no scenario is named 'keys.fly'",
                        "--size=10",
                        "--size must be",
                        "--size=NaN",
                        "--size must be",
                        "--pod=2GB",
                        "--pod must be",
                        "soak --minutes=0",
                        "--minutes must be",
                        "pressure --seeds=0",
                        "--seeds must be",
                        "pressure --seeds=5-1",
                        "--seeds must be",
                        "soak --server=redis",
                        "nothing to run",
                        "--checkout=/nonexistent",
                        "has no dunlin-node")
                .forEach((arguments, message) -> {
                    assertThat(scale().commandLine().execute(arguments.split(" ", -1)))
                            .isEqualTo(2);
                    assertThat(output.toString()).contains(message);
                });
    }

    @Test
    void givenHelpOrList_whenAsked_thenTheyShowRulesAndNames() {
        assertThat(scale().commandLine().execute("--help")).isZero();
        assertThat(output.toString()).contains("250 ms", "--pod 8Gi");
        assertThat(scale().commandLine().execute("--list")).isZero();
        assertThat(output.toString())
                .contains("pending.save", "soak.churn", "pressure.5", "of maxmemory");
    }

    private List<String> plan(String... arguments) {
        Scale scale = scale();
        scale.commandLine().parseArgs(arguments);
        return scale.plan().stream()
                .flatMap(run ->
                        run.scenarios().stream()
                                .map(scenario ->
                                        run.group().nameOf(scenario) + " " + run.variant().label()))
                .toList();
    }

    private Scale scale() {
        output.getBuffer().setLength(0);
        return new Scale(new PrintWriter(output), new PrintWriter(output));
    }
}
