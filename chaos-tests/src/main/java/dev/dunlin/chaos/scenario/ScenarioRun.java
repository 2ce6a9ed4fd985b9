// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.FinalReader;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.KeyClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One run of a [Scenario]. A scenario starts its own clients, because it times them to its fault.
public final class ScenarioRun implements Schedule {
    private final Scenario scenario;
    private @Nullable Stage stage;
    private @Nullable FaultWindow window;
    private long trafficStartNs;
    private long endNs;

    private ScenarioRun(Scenario scenario) {
        this.scenario = scenario;
    }

    /// {@return the experiment of one run}
    public static Experiment of(Scenario scenario) {

        return new Experiment(
                scenario.name, scenario.story, List.of(new Keys()), new ScenarioRun(scenario));
    }

    @Override
    public void play(RunContext run) {
        trafficStartNs = run.recorder().nowNs();
        stage = new Stage(run);
        window = scenario.play(stage);
        endNs = run.recorder().nowNs();
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        Stage played = Objects.requireNonNull(stage);
        Failover failover =
                Failover.of(
                        evidence,
                        Objects.requireNonNull(window),
                        played.tag(),
                        endNs,
                        played.settledNs());
        List<Claim> claims = new ArrayList<>(scenario.judge(failover));
        claims.addAll(TimingClaims.judge(scenario, failover, trafficStartNs));
        return claims;
    }

    /// The keys that the scenario's own clients write.
    private static final class Keys implements Workload {
        @Override
        public String name() {
            return KeyClient.KEYS;
        }

        @Override
        public void start(RunContext run) {
            // The scenario starts the clients.
        }

        @Override
        public void readBack(RunContext run) {
            List<Operation> sent =
                    run.recorder().history().operations().stream()
                            .filter(each -> each.kind() != Event.Kind.FAIL)
                            .toList();
            History.group(sent, Operation::tag)
                    .forEach((tag, operations) -> {
                        try (var reader = new FinalReader(run, tag)) {
                            operations.stream()
                                    .map(Operation::key)
                                    .distinct()
                                    .forEach(reader::read);
                        }
                    });
        }
    }
}
