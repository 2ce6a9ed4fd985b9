// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.kubernetes.KubernetesTarget;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.AllTargets;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.scenario.Scenario;
import dev.dunlin.chaos.scenario.ScenarioRun;
import dev.dunlin.chaos.scenario.Scenarios;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command line of the chaos suite.
@Command(
        name = "chaos",
        mixinStandardHelpOptions = true,
        version = "dunlin chaos",
        subcommands = {
            CheckRun.class,
            CrashRun.class,
            DiskRun.class,
            CrowdRun.class,
            MovesRun.class,
            MoveFaultsRun.class,
            DrillsRun.class,
            UntidyRun.class,
            StandbyRun.class,
            StandbyLagRun.class,
            YearRun.class,
            KubernetesRun.class
        },
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Starts a real cluster, injects faults while clients work, heals it, reads all data back, and checks what the clients saw.",
            "",
            "With --target, --workload, --minutes or --faults it mixes workloads with random, overlapping faults. Otherwise it runs scenarios, which time one fault each.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all promises kept (for redis: all known losses found)",
            "1:SAFETY, a promise about data was broken",
            "2:usage",
            "3:HARNESS, the run proves nothing or the harness is blind",
            "4:LIVENESS, the cluster did not come back in time"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  chaos --list",
            "      workloads, faults, scenarios, and what this machine can run",
            "  chaos --target docker --workload bank --nemesis partition,kill --minutes 2",
            "      bank transfers in containers, under partitions and kills",
            "  chaos --workload all --nemesis all --beside /path/to/valkey-server",
            "      everything, and the same faults against Valkey",
            "  chaos --side-by-side --scenario kill-primary --repeat 20",
            "      how long a failover takes, beside redis-server"
        })
public final class ChaosRun implements Callable<Integer> {
    private static final int REPEAT_MAX = 10_000;

    /// How old a candidate's data may be with default settings. A short node timeout must not shorten this: restarts do not get faster with it.
    private static final long DEFAULT_DATA_AGE_MS = 150_000;

    private static final List<Measure> SCENARIO_COLUMNS =
            List.of(
                    Measure.FAILOVER_MS,
                    Measure.WRITE_GAP_MS,
                    Measure.ACK_WINDOW_MS,
                    Measure.LOST_WRITES,
                    Measure.ZOMBIE_ACKS,
                    Measure.STALE_READS);

    @Option(
            names = "--target",
            paramLabel = "NAME",
            description =
                    "Where nodes run: docker, netns, process or kubernetes. Default: netns, or process without root.")
    private @Nullable String target;

    @Option(
            names = "--nemesis",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Faults or groups of faults; see --list. Default: all that the target supports. For scenarios: kill, pause, partition, restart or all.")
    private List<String> nemeses = new ArrayList<>();

    @Mixin private final MixOptions mix = new MixOptions();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "Seed of the setup, faults and workloads. Default: a new one, which is printed.")
    private long seed = new SplittableRandom().nextLong() >>> 16;

    @Mixin private final ServerOptions options = new ServerOptions();

    @Option(
            names = "--beside",
            paramLabel = "PATH",
            split = ",",
            description =
                    "Further servers that get the same experiments. What they lose is reported, and does not change the exit code.")
    private List<Path> beside = new ArrayList<>();

    @Option(
            names = "--node-timeout",
            paramLabel = "MS",
            description =
                    "cluster-node-timeout; below 1000 small machines fail over by themselves. Default: 1000.")
    private long nodeTimeoutMs = 1000;

    @Mixin private final SetupOptions setup = new SetupOptions();

    @Option(
            names = "--durability",
            paramLabel = "MODE",
            description =
                    "async, or lossless, which allows no loss. For comparison, async-strict checks async replication in the same way, and async-wait adds WAIT 1 to each operation. Default: async.")
    private String durabilityName = Durability.ASYNC.word();

    @Option(
            names = "--directive",
            paramLabel = "NAME=VALUE",
            description =
                    "A redis.conf directive for every node. A mix has appendonly=yes, and draws appendfsync, aof-use-rdb-preamble and io-transport; scenarios save nothing.")
    private Map<String, String> directives = new LinkedHashMap<>();

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            split = ",",
            description = "Scenarios to run; see --list. Default: all.")
    private List<String> scenarios = new ArrayList<>();

    @Option(
            names = "--repeat",
            paramLabel = "N",
            description = "Runs of each scenario, or how often a mix is repeated. Default: 1.")
    private int repeat = 1;

    @Option(
            names = "--runs-per-cluster",
            paramLabel = "N",
            description =
                    "Runs or rounds that one cluster serves; it is healed and emptied between them. Default: 1 for scenarios; for a mix 2, or 2 minutes of shorter rounds. Each cluster of a mix has a new setup.")
    private @Nullable Integer runsPerCluster;

    @Option(
            names = "--environment",
            paramLabel = "NAME",
            description = "As --target, but it does not select a mix.")
    private @Nullable String environment;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "Directory for index.html, summary.json, junit.xml, histories and logs. Default: target/chaos.")
    private Path out = Path.of("target/chaos");

    @Option(
            names = "--list",
            description = "List workloads, faults, scenarios and targets, then exit.")
    private boolean list;

    /// Runs the suite and exits with its code.
    public static void main(String[] args) {
        System.exit(execute(args));
    }

    /// Runs the suite and returns its exit code.
    public static int execute(String... args) {
        return commandLine().execute(args);
    }

    static CommandLine commandLine() {
        return new CommandLine(new ChaosRun())
                .setCaseInsensitiveEnumValuesAllowed(true)
                // "kubernetes" is a target as well as a subcommand.
                .setAllowSubcommandsAsOptionParameters(true)
                .setParameterExceptionHandler((failure, _) -> {
                    CommandLine command = failure.getCommandLine();
                    command.getErr().println(failure.getMessage());
                    command.getErr()
                            .println(
                                    "See bin/dev "
                                            + command.getCommandSpec().qualifiedName()
                                            + " --help");
                    return ExitCode.USAGE;
                })
                .setExecutionExceptionHandler((failure, commandLine, _) -> {
                    commandLine.getErr().println("HARNESS: " + failure.getMessage());
                    if (!(failure instanceof HarnessException || failure instanceof IOException)) {
                        failure.printStackTrace(commandLine.getErr());
                    }
                    return ExitCode.HARNESS;
                });
    }

    @Override
    public Integer call() throws IOException {
        if (list) {
            Catalogue.print(options.out());
            return ExitCode.OK;
        }
        options.requireBetween("--repeat", repeat, 1, REPEAT_MAX);
        options.requireBetween(
                "--runs-per-cluster", Objects.requireNonNullElse(runsPerCluster, 1), 1, REPEAT_MAX);
        options.requireBetween("--node-timeout", nodeTimeoutMs, 200, 60_000);
        requireTopology();
        if (!scenarios.isEmpty() && mix.isGiven()) {
            throw options.usage(
                    "a scenario has its own traffic and fault; leave out --scenario, or --workload, --minutes and --faults");
        }
        boolean strict = durability().isStrict();
        if (strict) {
            requireStrictRunPossible();
        }
        boolean onlyScenarioFaults =
                nemeses.stream().noneMatch(name -> Scenarios.ofNemesis(name).isEmpty());
        boolean mixed =
                scenarios.isEmpty()
                        && (strict
                                || setup.needsMix()
                                || mix.isGiven()
                                || target != null
                                || !onlyScenarioFaults);
        return ExitCode.of(mixed ? runMix() : runScenarios());
    }

    private void requireTopology() {
        setup.requireValid(options, durability());
        if (setup.shards() == 1
                && (!scenarios.isEmpty()
                        || !beside.isEmpty()
                        || KubernetesTarget.NAME.equals(target != null ? target : environment)
                        || options.servers("dunlin").stream()
                                .anyMatch(server -> server.kind() == ServerKind.REDIS))) {
            throw options.usage(
                    "--shards 1 runs a mix on Dunlin nodes; leave out --scenario, --beside, --server redis and --target kubernetes");
        }
        if (setup.needsMix() && !scenarios.isEmpty()) {
            throw options.usage(
                    "--memory, --preload, --tls and --min-copies need a mix; leave out --scenario");
        }
    }

    private Durability durability() {
        List<Durability> modes = List.of(Durability.values());
        return options.chosen("durability", List.of(durabilityName), modes, Durability::word)
                .getFirst();
    }

    private void requireStrictRunPossible() {
        String option = "--durability " + durabilityName;
        if (!scenarios.isEmpty() && durability() != Durability.LOSSLESS) {
            throw options.usage(option + " needs a mix; leave out --scenario");
        }
        if (KubernetesTarget.NAME.equals(target != null ? target : environment)) {
            throw options.usage(option + " needs the target docker, netns or process");
        }
        if (!directives.getOrDefault("appendonly", "yes").equals("yes")) {
            throw options.usage(option + " needs appendonly=yes");
        }
        if (!directives.getOrDefault(Setup.APPENDFSYNC, "always").equals("always")
                && (durability() != Durability.LOSSLESS
                        || !scenarios.isEmpty()
                        || !withControls(options.servers("dunlin")).stream()
                                .allMatch(ServerUnderTest::isDunlin))) {
            throw options.usage(
                    option
                            + " needs appendfsync=always, except for a mix of Dunlin nodes in lossless mode");
        }
    }

    private static Map<String, String> durableDirectives() {
        Map<String, String> durable = new LinkedHashMap<>();
        durable.put("appendonly", "yes");
        durable.put("appendfsync", "always");
        return durable;
    }

    private Verdict runMix() throws IOException {
        Map<String, String> all = durableDirectives();
        all.put(
                "cluster-replica-validity-factor",
                Long.toString(Math.max(10, DEFAULT_DATA_AGE_MS / nodeTimeoutMs)));
        all.putAll(directives);
        Mix wanted = mix.toMix(options, nemeses);
        List<ServerUnderTest> servers = withControls(options.servers("dunlin"));
        String where = targetName();
        var report = new Report(options.out(), out, seed, MixRounds.COLUMNS);
        return new MixRounds(
                        wanted,
                        where,
                        new ClusterSettings(setup.shards(), setup.replicas(), nodeTimeoutMs, all)
                                .withDurability(durability()),
                        setup.setups(options, durability(), directives, where, servers),
                        report,
                        server -> replay(server, where, Setup.DIRECTIVES))
                .run(servers, seed, repeat, Optional.ofNullable(runsPerCluster));
    }

    private Verdict runScenarios() throws IOException {
        List<Scenario> wanted = wantedScenarios();
        boolean strict = durability().isStrict();
        List<ServerUnderTest> servers =
                withControls(options.servers(target == null && !strict ? "redis" : "dunlin"));
        String where = targetName();
        Map<String, String> all = strict ? durableDirectives() : new LinkedHashMap<>();
        all.putAll(directives);
        var settings =
                new ClusterSettings(setup.shards(), setup.replicas(), nodeTimeoutMs, all)
                        .withDurability(durability());
        var report = new Report(options.out(), out, seed, SCENARIO_COLUMNS);
        report.start(servers, where, settings);
        boolean complete = true;
        try (var clusters = new Clusters(Objects.requireNonNullElse(runsPerCluster, 1))) {
            for (Scenario scenario : wanted) {
                if (!AllTargets.capabilities(where).containsAll(scenario.requires)) {
                    report.notRun(
                            scenario.name
                                    + " needs "
                                    + scenario.requires
                                    + ", which "
                                    + where
                                    + " cannot do here");
                    complete = false;
                    continue;
                }
                for (long runSeed = seed; runSeed < seed + repeat; runSeed++) {
                    for (ServerUnderTest server : servers) {
                        String replay =
                                replay(server, where, Set.of())
                                        + (setup.replicas() == 1
                                                ? ""
                                                : " --replicas " + setup.replicas())
                                        + " --scenario "
                                        + scenario.name
                                        + " --seed "
                                        + runSeed;
                        RunPlan plan =
                                report.nextPlan(
                                        ScenarioRun.of(scenario),
                                        server,
                                        where,
                                        settings.withDurability(durability().on(server.kind())),
                                        runSeed,
                                        replay);
                        report.add(Runner.run(plan, clusters));
                    }
                }
            }
        }
        return report.end(complete || scenarios.isEmpty() ? Verdict.PASS : Verdict.HARNESS);
    }

    /// {@return the part of a replay command that does not depend on the experiment or the setup}
    ///
    /// @param inSetup the directives that the setup names
    private String replay(ServerUnderTest server, String where, Set<String> inSetup) {
        var command =
                new StringBuilder(
                        "bin/dev chaos --target " + where + ServerOptions.optionFor(server));
        command.append(nodeTimeoutMs == 1000 ? "" : " --node-timeout " + nodeTimeoutMs);
        Durability mode = durability().on(server.kind());
        command.append(mode.isStrict() ? " --durability " + mode.word() : "");
        directives.forEach((name, value) -> {
            if (!inSetup.contains(name)) {
                command.append(" --directive ").append(ServerOptions.quoted(name + "=" + value));
            }
        });
        return command.toString();
    }

    private List<ServerUnderTest> withControls(List<ServerUnderTest> servers) {
        return Stream.concat(
                        servers.stream(),
                        beside.stream()
                                .map(path ->
                                        ServerUnderTest.control(
                                                options.server(path.toString()).executable())))
                .toList();
    }

    private List<Scenario> wantedScenarios() {
        Set<Scenario> wanted = new LinkedHashSet<>();
        wanted.addAll(
                options.named(
                        "scenario",
                        scenarios,
                        name -> Scenarios.named(name).stream().toList(),
                        Scenarios.ALL.stream().map(scenario -> scenario.name)));
        wanted.addAll(
                options.named(
                        "nemesis for scenarios",
                        nemeses,
                        Scenarios::ofNemesis,
                        Stream.of("kill", "pause", "partition", "restart", "all")));
        return wanted.isEmpty() ? Scenarios.ALL : List.copyOf(wanted);
    }

    private String targetName() {
        if (target != null && !AllTargets.NAMES.contains(target)) {
            throw options.usage(
                    "unknown target '"
                            + target
                            + "'; known: "
                            + String.join(", ", AllTargets.NAMES));
        }
        String name = target != null ? target : environment;
        if (name == null) {
            Optional<String> obstacle = AllTargets.obstacle("netns");
            obstacle.ifPresent(reason -> options.out().println("NOT RUN  target netns: " + reason));
            return obstacle.isPresent() ? "process" : "netns";
        }
        AllTargets.obstacle(name)
                .ifPresent(reason -> {
                    throw new HarnessException(name + ": " + reason);
                });
        return name;
    }
}
