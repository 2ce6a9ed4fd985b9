// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.benchmarks.scale.Variant.Durability;
import dev.dunlin.benchmarks.scale.Variant.Server;
import dev.dunlin.benchmarks.scale.pod.Deployment;
import dev.dunlin.benchmarks.scale.pod.MemoryGroup;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.PodSettings;
import dev.dunlin.benchmarks.scale.pod.Program;
import dev.dunlin.benchmarks.scale.pod.Sandbox;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.benchmarks.scale.scenario.Group;
import dev.dunlin.benchmarks.scale.scenario.Scenario;
import dev.dunlin.benchmarks.scale.scenario.Scenarios;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The command line of `bin/dev scale`.
@CommandLine.Command(
        name = "bin/dev scale",
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 110,
        description =
                """
                Runs nodes at production size: gigabytes of data, 9,500 clients, 60 nodes.

                Each node has the settings that the Helm chart renders, epoll, and the pod's memory limit in a control
                group. During a scenario, one client reads and another writes 3 MB/s. Afterwards all data is compared
                with what was written. Redis runs the same scenarios in turn, as the reference.

                Dunlin passes if:
                  - no node is killed or fails over unasked, no client gets an error, and all data is equal;
                  - in a save, sync or migration in async mode, no client waits longer than 250 ms, or than with Redis;
                  - ten times the size takes at most 15 times as long;
                  - in the soak, resident memory, live heap, threads and open files do not grow after the warm-up.

                In the group pressure, a seed draws the memory limit, the data, a crowd of clients and an event. No job may
                be lost, and a node must stay within its limit with its socket buffers. Waits are reported, not judged.
                """,
        footer =
                """

                It needs Linux, and root or a systemd session. At full size it needs an idle machine with 16 GB of memory
                (24 GB for --pod 8Gi), 20 GB (50 GB) free in $TMPDIR, and `ulimit -Hn` of 12,000.

                Columns: seconds is the work alone. read ms and write ms are the longest waits. writes/s is what the writer
                achieved, of about 3,000. peak MB is the resident memory of the largest node.

                Exit status: 0 if Dunlin passed, 1 if it did not, 2 if the run could not begin.

                Examples:
                  bin/dev scale                                       everything but the soak and pressure
                  bin/dev scale full.sync --size 0.01                 a first look
                  bin/dev scale pending clients --server dunlin       two groups, without Redis
                  bin/dev scale save --size 1                         the save of every data set
                  bin/dev scale full.sync full.save full.start full.migration --pod 8Gi --durability async
                                                                      large nodes, and their seconds for each GB
                  bin/dev scale pressure --seeds 1-30                 seeded crowds; --list shows what each seed draws
                  bin/dev scale soak --minutes 60                     look for leaks
                  bin/dev scale clients --checkout ../dunlin-1.0.0    another version, with its own chart\
                """)
public final class Scale implements Callable<Integer> {
    private static final double SIZE_MIN = 0.001;
    private static final int MINUTES_MAX = 7 * 24 * 60;
    private static final int SEEDS_MAX = 10_000;
    private static final long TIMEOUT_SECONDS_PER_GIB = 300;

    private static final Duration START_MAX = Duration.ofMinutes(2);

    /// The scenarios of a group that run in one variant.
    record Run(Group group, Variant variant, List<Scenario> scenarios) {
        /// {@return such as `dunlin async`, or `dunlin async 256Mi` if the group has a limit of its own}
        String deployment() {
            Group.Memory memory = group.memory();
            return variant.deployment()
                    + (memory == null ? "" : " " + (memory.limitBytes() >> 20) + "Mi");
        }
    }

    @CommandLine.Parameters(
            paramLabel = "SCENARIO",
            split = ",",
            hideParamSyntax = true,
            description =
                    "A group (keys), a kind of work (save), or both (keys.save). Default: all but soak and pressure.")
    List<String> names = new ArrayList<>();

    @Option(names = "--list", description = "List the scenarios, and run nothing.")
    boolean list;

    @Option(
            names = "--size",
            paramLabel = "SHARE,...",
            split = ",",
            hideParamSyntax = true,
            description =
                    "Shares of the full size, from 0.001 to 1. Default: 0.1,1. Below 0.1, the steady writes are slower too.")
    List<Double> sizes = List.of(0.1, 1.0);

    @Option(
            names = "--server",
            paramLabel = "NAME,...",
            split = ",",
            hideParamSyntax = true,
            description = "dunlin, redis, or both (the default).")
    List<Server> servers = List.of(Server.values());

    @Option(
            names = "--durability",
            paramLabel = "MODE,...",
            split = ",",
            hideParamSyntax = true,
            description =
                    "async, lossless, or both. Default: both for the group full, lossless for half of the seeds, else async.")
    List<Durability> modes = new ArrayList<>();

    @Option(
            names = "--pod",
            paramLabel = "MEMORY",
            description =
                    "The memory limit of a pod, in Mi or Gi, except in the group pressure. Default: 2Gi.")
    String pod = "2Gi";

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "The length of the soak. Default: 60.")
    int minutes = 60;

    @Option(
            names = "--seeds",
            paramLabel = "N[-N],...",
            split = ",",
            hideParamSyntax = true,
            description = "The seeds of the group pressure, such as 7 or 1-30. Default: 1-5.")
    List<String> seeds = List.of("1-5");

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "Fail a scenario after this time, and go on. Default: 300 for each GiB of the pod.")
    @Nullable Integer timeoutSeconds;

    @Option(
            names = "--checkout",
            paramLabel = "DIR",
            description = "Use the launchers and the chart of another checkout.")
    Path checkout = Path.of(System.getProperty("dunlin.home", "."));

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            description = "Redis 8.4 or later. Default: the Redis 8.8 of bin/dev setup.")
    String redis = "redis-server";

    @Option(
            names = "--helm",
            paramLabel = "PROGRAM",
            description = "Default: the helm on the PATH, or one from conda-forge.")
    String helm = "helm";

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "For results.json and the logs. Default: target/scale/TIME.")
    Path output =
            checkout.resolve("target/scale")
                    .resolve(Instant.now().toString().replaceAll("[-:]|\\.\\d+", ""));

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    private final PrintWriter out;
    private final PrintWriter err;
    private final long startNanos = System.nanoTime();

    Scale(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        System.exit(
                new Scale(
                                new PrintWriter(System.out, true, UTF_8),
                                new PrintWriter(System.err, true, UTF_8))
                        .commandLine()
                        .execute(args));
    }

    CommandLine commandLine() {
        return new CommandLine(this)
                .setOut(out)
                .setErr(err)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler((e, _) -> refuse(e));
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            if (list) {
                printList();
                return 0;
            }
            return run(plan()) ? 0 : 1;
        } catch (IOException | IllegalArgumentException e) {
            return refuse(e);
        }
    }

    private int refuse(Exception reason) {
        err.println("scale: " + reason.getMessage());
        err.println("See bin/dev scale --help.");
        return 2;
    }

    private void printList() {
        List<Group> all = groups();
        String heading = "";
        for (Group group : names.isEmpty() ? all : Scenarios.choose(all, names)) {
            if (!group.name().equals(heading)) {
                heading = group.name();
                out.println(group.name() + ": " + group.description());
            }
            for (Scenario scenario : group.scenarios()) {
                String judged =
                        switch (scenario.rule()) {
                            case NONE, PRESSURE -> "";
                            case DURATION -> " [duration]";
                            case DURATION_AND_WAIT -> " [duration, wait]";
                        };
                String description = scenario.description().replace("\n", "\n      ");
                out.printf("  %-21s %s%s%n", group.nameOf(scenario), description, judged);
            }
        }
        out.printf(
                "%nBrackets name the times that are judged. A data set ends where the node is full.%n");
    }

    private List<Group> groups() {
        return Stream.concat(
                        Scenarios.all(minutes).stream(),
                        seeds.stream()
                                .flatMapToInt(Scale::range)
                                .distinct()
                                .mapToObj(Scenarios::pressure))
                .toList();
    }

    private static IntStream range(String seeds) {
        String rule = "--seeds must be numbers from 1, or rising ranges of at most " + SEEDS_MAX;
        require(seeds.matches("[1-9][0-9]{0,8}(-[1-9][0-9]{0,8})?"), rule);
        String[] ends = seeds.split("-", 2);
        int first = Integer.parseInt(ends[0]);
        int last = Integer.parseInt(ends[ends.length - 1]);
        require(first <= last && last - first < SEEDS_MAX, rule);
        return IntStream.rangeClosed(first, last);
    }

    /// {@return what to run} Redis and smaller sizes come first, so that each run of Dunlin can be judged when it ends.
    List<Run> plan() {
        require(
                sizes.stream().allMatch(size -> size >= SIZE_MIN && size <= 1),
                "--size must be from 0.001 to 1");
        require(
                minutes >= 1 && minutes <= MINUTES_MAX,
                "--minutes must be from 1 to " + MINUTES_MAX);
        require(timeoutSeconds == null || timeoutSeconds >= 1, "--timeout must be at least 1");
        require(pod.matches("[1-9][0-9]{0,5}[MG]i"), "--pod must be a size such as 1536Mi or 8Gi");
        List<Run> runs = new ArrayList<>();
        for (Group group : Scenarios.choose(groups(), names)) {
            for (Variant variant : variants(group)) {
                List<Scenario> scenarios =
                        group.scenarios().stream()
                                .filter(scenario ->
                                        variant.server() == Server.DUNLIN || !scenario.dunlinOnly())
                                .toList();
                if (!scenarios.isEmpty()) {
                    runs.add(new Run(group, variant, scenarios));
                }
            }
        }
        require(
                !runs.isEmpty(),
                "nothing to run: lossless mode, the standby and the soak need --server dunlin");
        return runs;
    }

    private List<Variant> variants(Group group) {
        return sizes.stream()
                .distinct()
                .sorted()
                .filter(size -> !Scenarios.isOptional(group) || size.equals(Collections.max(sizes)))
                .flatMap(size ->
                        Stream.of(
                                new Variant(Server.REDIS, Durability.ASYNC, size),
                                new Variant(Server.DUNLIN, Durability.ASYNC, size),
                                new Variant(Server.DUNLIN, Durability.LOSSLESS, size)))
                .filter(variant -> servers.contains(variant.server()) && isChosen(variant, group))
                .toList();
    }

    private boolean isChosen(Variant variant, Group group) {
        if (!modes.isEmpty()) {
            return modes.contains(variant.durability());
        }
        return variant.server() == Server.REDIS
                || group.name().equals(Scenarios.FULL)
                || group.lossless() == (variant.durability() == Durability.LOSSLESS);
    }

    private boolean run(List<Run> runs) throws IOException, InterruptedException {
        require(
                Files.isExecutable(Path.of(launcher("dunlin-node"))),
                "--checkout: " + checkout + " has no dunlin-node");
        MemoryGroup parent = MemoryGroup.own();
        progress("rendering the chart, and preparing the launchers");
        Map<String, Deployment> deployments = new LinkedHashMap<>();
        for (Run run : runs) {
            if (!deployments.containsKey(run.deployment())) {
                deployments.put(run.deployment(), deploy(run, parent));
            }
        }
        Program.run(launcher("clusterctl"), "--version");
        var report = new ScaleReport(out, output.resolve("results.json"), deployments);
        int total = runs.stream().mapToInt(run -> run.scenarios().size()).sum();
        for (Run run : runs) {
            Group group = run.group();
            Deployment shared = Objects.requireNonNull(deployments.get(run.deployment()));
            Group.Memory memory = group.memory();
            Deployment deployment =
                    memory == null
                            ? shared
                            : shared.with("maxmemory-policy " + memory.maxmemoryPolicy());
            String name =
                    group.name().equals(Scenarios.PRESSURE)
                            ? group.nameOf(run.scenarios().getFirst())
                            : group.name();
            Path logs = output.resolve(name + "-" + run.variant().label().replace(' ', '-'));
            new GroupRunner(
                            group,
                            run.variant(),
                            () -> new Sandbox(deployment, parent, logs),
                            timeout(group),
                            text -> progress(report.count() + " of " + total + " done; " + text))
                    .run(run.scenarios(), report);
        }
        return report.finish();
    }

    private Deployment deploy(Run run, MemoryGroup parent)
            throws IOException, InterruptedException {
        Group.Memory memory = run.group().memory();
        if (memory == null) {
            return deploy(run.variant(), podBytes(), List.of());
        }
        // Redis gets the same value. The chart refuses its usual share at small limits.
        long limitBytes = memory.limitBytes();
        var dunlin = new Variant(Server.DUNLIN, Durability.ASYNC, 1);
        long maxmemoryBytes =
                fittingMaxmemoryBytes(
                        deploy(dunlin, limitBytes, List.of("memory.maxmemoryPercent=20")), parent);
        // The chart sizes the buffers by this share.
        List<String> share =
                List.of("memory.maxmemoryPercent=" + 100 * maxmemoryBytes / limitBytes);
        Deployment deployment = deploy(run.variant(), limitBytes, share);
        progress(run.deployment() + ": maxmemory is " + (maxmemoryBytes >> 20) + " MB");
        return deployment.with("maxmemory " + maxmemoryBytes);
    }

    /// Asks a node of its own, because some limits of a node follow from the `maxmemory` with which it starts.
    private long fittingMaxmemoryBytes(Deployment dunlin, MemoryGroup parent)
            throws IOException, InterruptedException {
        var sandbox = new Sandbox(dunlin, parent, output.resolve("maxmemory"));
        var onSignal = new Thread(sandbox::killAll);
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            Pod probe = sandbox.newPod();
            Waits.within(START_MAX, probe::start);
            if (probe.ask("INFO", "memory").contains("maxmemory_fitting:")) {
                return probe.number("memory", "maxmemory_fitting");
            }
            progress("this version does not report maxmemory_fitting, so it gets 60% of the limit");
            return dunlin.settings().limitBytes() * 6 / 10;
        } finally {
            sandbox.destroy();
            Runtime.getRuntime().removeShutdownHook(onSignal);
        }
    }

    private Deployment deploy(Variant variant, long limitBytes, List<String> chartValues)
            throws IOException, InterruptedException {
        boolean dunlin = variant.server() == Server.DUNLIN;
        boolean lossless = variant.durability() == Durability.LOSSLESS;
        String program = dunlin ? launcher("dunlin-node") : redis;
        PodSettings settings =
                PodSettings.render(
                        helm, checkout.toAbsolutePath(), limitBytes, lossless, chartValues);
        // A launcher builds and records its class cache now, outside the limit and the measured
        // time.
        String version = Program.run(program, "--version").strip();
        require(
                dunlin || !version.matches("(?s).* v=([1-7]|8\\.[0-3])\\..*"),
                redis
                        + " is older than Redis 8.4; name another with --redis, or add --server dunlin");
        progress(variant.deployment() + ": " + version);
        return new Deployment(
                dunlin,
                lossless,
                program,
                launcher("clusterctl"),
                dunlin ? settings : settings.knownTo(redis));
    }

    private Duration timeout(Group group) {
        long seconds =
                timeoutSeconds != null
                        ? timeoutSeconds
                        : TIMEOUT_SECONDS_PER_GIB * Math.ceilDiv(podBytes(), 1L << 30);
        return Duration.ofSeconds(seconds)
                .plusMinutes(group.name().equals(Scenarios.SOAK) ? minutes : 0);
    }

    private long podBytes() {
        return Long.parseLong(pod.substring(0, pod.length() - 2)) << (pod.endsWith("Gi") ? 30 : 20);
    }

    private String launcher(String name) {
        return checkout.toAbsolutePath().resolve(name).toString();
    }

    private void progress(String text) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        err.printf("[%d:%02d] %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), text);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
