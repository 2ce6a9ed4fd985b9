// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.kubernetes.KubernetesTarget;
import dev.dunlin.chaos.kubernetes.Namespace;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.report.JsonFile;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.trial.RegionSteps.Procedure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Owns the namespaces of two regions, carries out [RegionSteps], and reports each as a run.
///
/// Thread: one owner.
public final class RegionRounds implements AutoCloseable {
    private static final String MACHINE_ADDRESS =
            "-o=jsonpath={.items[0].status.addresses[?(@.type=='InternalIP')].address}";

    private final TrialSettings settings;
    private final boolean keep;
    private final Report report;
    private final List<Region> regions = new ArrayList<>();

    private RegionRounds(TrialSettings settings, boolean keep, Report report) {
        this.settings = settings;
        this.keep = keep;
        this.report = report;
    }

    /// {@return the names of the steps, in their order}
    public static List<String> names() {
        return RegionSteps.ALL.stream().map(Procedure::name).toList();
    }

    /// Carries out the steps until one fails.
    ///
    /// @param keep whether the namespaces stay for another run
    /// @return an entry for each step, for the JSON output
    public static ArrayNode run(
            TrialSettings settings,
            List<String> wanted,
            boolean keep,
            Consumer<String> story,
            Report report) {
        TrialRounds.loadImages(settings);
        ArrayNode entries = JsonFile.list();
        try (var rounds = new RegionRounds(settings, keep, report)) {
            var steps =
                    new RegionSteps(
                            rounds.open("east", true),
                            rounds.open("west", false),
                            line -> story.accept(Trial.timed(line)));
            boolean held = true;
            for (Procedure step : RegionSteps.ALL) {
                if (!wanted.contains(step.name())) {
                    continue;
                }
                ObjectNode entry =
                        entries.addObject().put("name", step.name()).put("title", step.title());
                if (held) {
                    held = rounds.carryOut(step, steps, entry);
                } else {
                    entry.put("skipped", "an earlier step has failed");
                    report.notRun(step.title() + ": an earlier step has failed");
                }
            }
        }
        return entries;
    }

    /// An existing namespace is used only if an earlier run has kept its secrets in the output directory.
    private Region open(String suffix, boolean first) {
        String address =
                settings.outside().isEmpty()
                        ? Namespace.run("kubectl", "get", "nodes", MACHINE_ADDRESS)
                                .split(" ", -1)[0]
                        : settings.outside();
        String name = settings.namespace() + "-" + suffix;
        Path secrets = settings.folder().resolve("login-" + name);
        Namespace namespace =
                Files.isDirectory(secrets)
                        ? Namespace.existing(name, Region.RELEASE)
                        : Namespace.create(name, Region.RELEASE);
        regions.add(new Region(settings, namespace, LoginFiles.at(secrets), address, first));
        return regions.getLast();
    }

    private boolean carryOut(Procedure step, RegionSteps steps, ObjectNode entry) {
        RunPlan plan =
                report.nextPlan(
                        new Experiment(step.name(), step.title(), List.of(), _ -> {}),
                        ServerUnderTest.dunlin(settings.chart()),
                        KubernetesTarget.NAME,
                        ClusterSettings.standalone(Map.of()),
                        settings.seed(),
                        "");
        steps.story().accept(step.title());
        long startNs = System.nanoTime();
        ArrayNode problems = entry.putArray("problems");
        try {
            step.action().accept(steps);
        } catch (NotHealedException | HarnessException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            problems.add(String.valueOf(e.getMessage()));
            regions.forEach(
                    region -> PodLogs.save(region.namespace(), plan.dir().resolve(region.name())));
        }
        long tookMs = (System.nanoTime() - startNs) / 1_000_000;
        boolean held = problems.isEmpty();
        var claim = Claim.liveness(step.name(), step.title(), held, problems.path(0).asText());
        report.add(new RunResult(plan, List.of(claim), Map.of(), null, null, tookMs));
        entry.put("held", held).put("tookMs", tookMs);
        return held;
    }

    /// Removes the namespaces, also after an interrupt.
    @Override
    public void close() {
        if (keep) {
            return;
        }
        boolean interrupted = Thread.interrupted();
        for (Region region : regions) {
            region.namespace().close();
            region.login().close();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
