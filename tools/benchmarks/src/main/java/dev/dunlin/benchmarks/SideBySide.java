// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.dunlin.benchmarks.application.ApplicationBenchmark;
import dev.dunlin.benchmarks.application.ApplicationOptions;
import dev.dunlin.benchmarks.commands.CommandsBenchmark;
import dev.dunlin.benchmarks.commands.CommandsOptions;
import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Machine;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.path.PathCount;
import dev.dunlin.benchmarks.run.ChurnBenchmark;
import dev.dunlin.benchmarks.run.ChurnResult;
import dev.dunlin.benchmarks.run.ColdStartBenchmark;
import dev.dunlin.benchmarks.run.ColdStartResult;
import dev.dunlin.benchmarks.run.DataSet;
import dev.dunlin.benchmarks.run.DeployedBenchmark;
import dev.dunlin.benchmarks.run.Effort;
import dev.dunlin.benchmarks.run.EvictionBenchmark;
import dev.dunlin.benchmarks.run.EvictionResult;
import dev.dunlin.benchmarks.run.FailoverBenchmark;
import dev.dunlin.benchmarks.run.FailoverResult;
import dev.dunlin.benchmarks.run.Grid;
import dev.dunlin.benchmarks.run.HandshakeBenchmark;
import dev.dunlin.benchmarks.run.HandshakeResult;
import dev.dunlin.benchmarks.run.JsonBenchmark;
import dev.dunlin.benchmarks.run.LongOperation;
import dev.dunlin.benchmarks.run.LongOperationBenchmark;
import dev.dunlin.benchmarks.run.LongOperationResult;
import dev.dunlin.benchmarks.run.MemoryBenchmark;
import dev.dunlin.benchmarks.run.MemoryResult;
import dev.dunlin.benchmarks.run.PersistenceResult;
import dev.dunlin.benchmarks.run.PersistenceTests;
import dev.dunlin.benchmarks.run.RelayBenchmark;
import dev.dunlin.benchmarks.run.Report;
import dev.dunlin.benchmarks.run.ResultFile;
import dev.dunlin.benchmarks.run.RunResult;
import dev.dunlin.benchmarks.run.StallBenchmark;
import dev.dunlin.benchmarks.run.StallResult;
import dev.dunlin.benchmarks.run.ThroughputBenchmark;
import dev.dunlin.benchmarks.run.ThroughputResult;
import dev.dunlin.benchmarks.server.SelfSigned;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.server.TlsPeers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The command line of the benchmarks: measures servers against each other in one run.
///
/// Thread: the main thread is the load generator. The exit code is 0 when everything was
/// measured, 1 when a server failed or sent a wrong reply, 2 when the command line was wrong.
@CommandLine.Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Measures servers side by side: same machine, same load, in turn.",
            "",
            "The last server named is judged by the better of the others. Servers share one core, the generator has"
                    + " another. Each round measures every server once; a round in which other processes used more than"
                    + " 8 %% of either core (--tolerate) is taken again. Figures are medians of the clean rounds; the ratio's range"
                    + " is that of single rounds. On a shared machine a ratio within 0.85 to 1.15 says nothing.",
            ""
        },
        footer = {
            "",
            "Columns: CPU us/op is the server's own CPU time per operation, the steadiest figure of all. Latencies are of"
                    + " whole batches. CPU is its ratio to the reference (below 1 is cheaper), gen the generator's share"
                    + " of its core: close to 100 %% the generator was the limit. replica is the replica's CPU time per operation, with --deployed.",
            "",
            "Examples:",
            "  bench --quick                                     a first look, some two minutes",
            "  bench --commands --beside redis-8.8,valkey-9.1    every command, its growth, and whole jobs; 20 minutes",
            "  bench --commands --only 'ZADD|ZREM'               some of its cases",
            "  bench --deployed --beside redis-8.8,valkey-9.1    as in a container, with a replica; 20 minutes",
            "  bench --application --beside redis-8.8,valkey-9.1  a new cluster under an application's traffic; 50 minutes",
            "  bench --application --setup promotion --mix jobs  latency after a planned failover",
            "  bench --test set,get --pipeline 1,16,64           three cells each, full rounds",
            "  bench --test set --clients 200 --value-bytes 1024",
            "  bench --test memory,stall                         bytes per key; longest stall while loading",
            "  bench --test memory_types                         hashes, sets, a list, a sorted set, a stream",
            "  bench --test stall_types                          how long others wait while a million elements go",
            "  bench --test eviction,churn                       hit ratio at maxmemory; physical memory after churn",
            "  bench --test bgsave,rewrite                       what a snapshot costs those who write meanwhile",
            "  bench --test load,aof                             coming back with five million keys; writes with fsync",
            "  bench --test lossless --beside redis-8.8          lossless mode beside WAITAOF and async mode; reads on a slow disk",
            "  bench --test once                                 lossless writes with and without request ids",
            "  bench --server a=redis-server --server b=redis-server --quick",
            "                                                    the null experiment: ratios must be near 1.00",
            "  bench --beside valkey-9.1,redis-8.2               judged by the better of these programs",
            "  bench --test start,start_member                   how long the first requests wait, alone and in a cluster",
            "  bench --test relay,failover --beside redis-8.8    one shard: a relayed connection; a failover beside Sentinel",
            "  bench --test handshake                            CPU time of a TLS handshake",
            "  bench --test json --quick --server 'redis=redis-8.8 --loadmodule /PATH/rejson.so' --server dunlin=./dunlin-node",
            "                                                    memory of JSON documents of three sizes",
            "  bench --keep 2026-11-first-bar                    write results/kept/2026-11-first-bar.json"
        })
public final class SideBySide implements Callable<Integer> {
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private static final String MEMORY = "memory";
    private static final String MEMORY_TYPES = "memory_types";
    private static final String STALL = "stall";
    private static final String STALL_TYPES = "stall_types";
    private static final String EVICTION = "eviction";
    private static final String CHURN = "churn";
    private static final String START = "start";
    private static final String START_MEMBER = "start_member";
    private static final String JSON = "json";
    private static final String RELAY = "relay";
    private static final String FAILOVER = "failover";
    private static final String HANDSHAKE = "handshake";
    private static final List<String> OTHER_TESTS =
            List.of(
                    MEMORY,
                    MEMORY_TYPES,
                    STALL,
                    STALL_TYPES,
                    EVICTION,
                    CHURN,
                    START,
                    START_MEMBER,
                    JSON,
                    RELAY,
                    FAILOVER,
                    HANDSHAKE);

    /// The names that `--test` takes.
    private static final class Tests extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        Tests() {
            for (Command command : Command.values()) {
                if (!command.isAuxiliary()) {
                    add(command.label());
                }
            }
            addAll(OTHER_TESTS);
            addAll(PersistenceTests.NAMES);
        }

        List<String> forAnyServer() {
            removeAll(List.of(JSON, RELAY, FAILOVER));
            return this;
        }
    }

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--server",
            paramLabel = "NAME=COMMAND",
            description =
                    "A server; may be repeated. It is started with redis-server's arguments (--port P --dir D ...)."
                            + " Default: redis=redis-server, then dunlin=./dunlin-node.")
    private List<String> servers = new ArrayList<>();

    @Option(
            names = "--beside",
            paramLabel = "PROGRAM",
            split = ",",
            description =
                    "Servers to measure instead of redis-server: programs on the PATH, or paths. Each is named after its file.")
    private List<Path> beside = List.of();

    @Option(
            names = "--valkey",
            paramLabel = "PATH",
            description = "A valkey-server to add before the last server.")
    private @Nullable Path valkey;

    @Option(
            names = {"-t", "--test"},
            paramLabel = "NAME",
            split = ",",
            completionCandidates = Tests.class,
            description =
                    "Tests to run: ${COMPLETION-CANDIDATES}. Default: all but json, which needs RedisJSON, and relay and failover, which need Dunlin as the last server.")
    private List<String> tests = new Tests().forAnyServer();

    @Option(
            names = {"-P", "--pipeline"},
            paramLabel = "N",
            split = ",",
            description =
                    "Requests in flight per connection. Default: 1 and 16, and 64 for SET, GET, INCR, MSET and HSET.")
    private List<Integer> pipelines = List.of();

    @Option(
            names = {"-c", "--clients"},
            paramLabel = "N",
            split = ",",
            description =
                    "Connections. Default: 50, and 200 for SET, GET and INCR without pipeline; 1, 16 and 200 for lossless.")
    private List<Integer> clients = List.of();

    @Option(
            names = {"-d", "--value-bytes"},
            paramLabel = "N",
            split = ",",
            description = "Length of values. Default: 3, and 64 and 1024 for SET and GET.")
    private List<Integer> valueBytes = List.of();

    @Option(
            names = {"-r", "--keys"},
            paramLabel = "N",
            description = "Different keys, picked at random. Default: 1000000, quick 100000.")
    private @Nullable Long keys;

    @Option(
            names = "--load-keys",
            paramLabel = "N",
            description =
                    "Keys loaded by memory, stall, bgsave, rewrite and load; a fifth as many by memory_types, stall_types and churn. Default: 5000000, quick 500000.")
    private @Nullable Long loadKeys;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Clean rounds wanted. Default: 5, quick 3.")
    private @Nullable Integer rounds;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Longest wait of each test for an idle machine. Default: 30, quick 5.")
    private @Nullable Integer waitSeconds;

    @Option(
            names = "--tolerate",
            paramLabel = "PERCENT",
            description =
                    "How much of a core others may use before a round is thrown away. Default: 8. With more, trust only"
                            + " CPU us/op, and that for a first look.")
    private int tolerate = 8;

    @Option(
            names = "--quick",
            description = "Few cells, short windows, small keyspaces: a first look.")
    private boolean quick;

    @Option(
            names = "--overview",
            description =
                    "Fewer cells, at full length: SET and GET of 64 bytes, and other commands only with a pipeline of 16.")
    private boolean overview;

    @Option(
            names = "--deployed",
            description =
                    "Measure as the Helm chart deploys: cluster mode, appendfsync everysec, maxmemory, a replica, epoll. Without --test: SET and GET from 64 bytes to 1 MB, latency at a fixed rate, and a cache with eviction. Needs 20 GB of disk.")
    private boolean deployed;

    @Option(
            names = "--path",
            description =
                    "Count the methods and system calls of single requests on a deployed Dunlin shard."
                            + " Works on a busy machine. --tls adds a request over TLS; --server names other builds.")
    private boolean path;

    @Mixin private CommandsOptions commands = new CommandsOptions();

    @Mixin private ApplicationOptions application = new ApplicationOptions();

    @Option(
            names = "--tls",
            description =
                    "Measure commands over TLS 1.3. Leaves out the other tests, and peers without TLS."
                            + " Needs openssl.")
    private boolean tls;

    @Option(
            names = "--pin",
            paramLabel = "SERVER,GENERATOR",
            description = "Two cores, or none. Default: 0,1 where there are two.")
    private String pin = "auto";

    @Option(
            names = "--results",
            paramLabel = "DIR",
            defaultValue = "tools/benchmarks/results",
            description = "Where the JSON goes. Default: ${DEFAULT-VALUE}")
    private Path results = Path.of("tools/benchmarks/results");

    @Option(
            names = "--keep",
            paramLabel = "NAME",
            description = "Write DIR/kept/NAME.json, which git does not ignore.")
    private @Nullable String keep;

    private final List<String> arguments;
    private final PrintWriter out;
    private final Effort quickEffort;

    private SideBySide(List<String> arguments, PrintWriter out, Effort quickEffort) {
        this.arguments = arguments;
        this.out = out;
        this.quickEffort = quickEffort;
    }

    /// Runs and ends the process with the exit code.
    public static void main(String[] args) {
        System.exit(run(List.of(args), new PrintWriter(System.out, true, UTF_8), Effort.quick()));
    }

    /// {@return the exit code of a run with these arguments}
    ///
    /// @param quickEffort what `--quick` stands for
    static int run(List<String> args, PrintWriter out, Effort quickEffort) {
        var line = new CommandLine(new SideBySide(args, out, quickEffort));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setOut(out);
        line.setErr(out);
        line.setExecutionExceptionHandler((failure, _, _) -> {
            out.println("bench: " + failure.getMessage());
            out.flush();
            return 1;
        });
        return line.execute(args.toArray(String[]::new));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Pinning pinning;
        List<ServerSpec> specs;
        List<Workload> cells;
        Effort effort;
        try {
            pinning = Pinning.parse(pin, Runtime.getRuntime().availableProcessors());
            specs = serverSpecs();
            effort = effort();
            cells = cells(effort);
            application.check(deployed || tls || namesTests());
            commands.check(deployed || tls || path || application.isWanted() || namesTests());
            if (path
                    && (application.isWanted()
                            || namesTests()
                            || !beside.isEmpty()
                            || valkey != null)) {
                throw new IllegalArgumentException(
                        "--path counts its own requests, and only on Dunlin");
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(requireNonNull(spec).commandLine(), e.getMessage());
        }
        Path file = resultFile();
        if (path) {
            ResultFile.write(file, new PathCount(new Report(out), tls).run(specs));
        } else if (commands.isWanted()) {
            pinning.pinThisProcess();
            new CommandsBenchmark(commands, pinning, quick, effort.rounds(), new Report(out))
                    .run(specs, arguments, file);
        } else if (application.isWanted()) {
            Duration interval = quick ? effort.measured() : ApplicationBenchmark.INTERVAL;
            new ApplicationBenchmark(application, pinning, interval, new Report(out))
                    .run(specs, effort.rounds(), arguments, file);
        } else {
            pinning.pinThisProcess();
            List<ServerSpec> measured = tls ? TlsPeers.choose(specs, out::println) : specs;
            ResultFile.write(file, measure(pinning, measured, effort, cells));
        }
        out.println();
        out.println("written to " + file);
        return 0;
    }

    private RunResult measure(
            Pinning pinning, List<ServerSpec> specs, Effort effort, List<Workload> cells)
            throws IOException, InterruptedException {
        Instant started = Instant.now();
        var report = new Report(out);
        Map<String, String> versions = new LinkedHashMap<>();
        List<ThroughputResult> throughput = new ArrayList<>();
        StallResult stall = null;
        List<LongOperationResult> longOperations = new ArrayList<>();
        List<ServerProcess> running = new ArrayList<>();
        try {
            for (ServerSpec each : specs) {
                ServerProcess server =
                        tls
                                ? ServerProcess.startWithTls(each, pinning, SelfSigned.Kind.EC)
                                : ServerProcess.start(each, pinning);
                running.add(server);
                String about =
                        server.version()
                                + ", "
                                + String.join(" ", each.command())
                                + (tls ? ", over TLS" : "");
                versions.put(each.name(), about);
                report.note(each.name() + ": " + about);
            }
            if (!deployed && !cells.isEmpty()) {
                var test = new ThroughputBenchmark(running, pinning, effort);
                throughput.addAll(test.runAll(cells, report));
            }
            if (asksFor(STALL)) {
                stall = new StallBenchmark(running, pinning, effort).run();
                report.stall(stall, effort.rounds());
            }
            if (asksFor(STALL_TYPES)) {
                long elements = effort.loadKeys() / 5;
                report.longOperationHead(elements);
                for (LongOperation operation : LongOperation.values()) {
                    List<LongOperationResult> results =
                            new LongOperationBenchmark(running, pinning, effort)
                                    .run(operation, elements);
                    report.longOperation(results);
                    longOperations.addAll(results);
                }
            }

        } finally {
            for (ServerProcess server : running.reversed()) {
                server.close();
            }
        }
        List<EvictionResult> eviction = new ArrayList<>();
        if (asksFor(EVICTION)) {
            eviction.addAll(new EvictionBenchmark(pinning, effort).run(specs));
            report.eviction(eviction);
        }
        if (deployed) {
            throughput.addAll(
                    new DeployedBenchmark(pinning, effort, report)
                            .run(specs, cells, !namesTests()));
        }
        List<MemoryResult> memory = new ArrayList<>();
        for (DataSet data : dataSets()) {
            List<MemoryResult> ofData = new ArrayList<>();
            long items = data == DataSet.STRINGS ? effort.loadKeys() : effort.loadKeys() / 5;
            for (ServerSpec each : specs) {
                ofData.add(new MemoryBenchmark(pinning, effort).run(each, data, items));
            }
            report.memory(ofData);
            memory.addAll(ofData);
        }
        if (asksFor(JSON)) {
            memory.addAll(JsonBenchmark.memory(specs, pinning, effort, report));
        }
        List<ChurnResult> churn = new ArrayList<>();
        if (asksFor(CHURN)) {
            for (ServerSpec each : specs) {
                churn.addAll(new ChurnBenchmark(pinning, effort).run(each));
            }
            report.churn(churn);
        }
        List<ColdStartResult> starts = new ArrayList<>();
        for (String name : List.of(START, START_MEMBER)) {
            if (asksFor(name)) {
                var test = new ColdStartBenchmark(pinning, effort, name.equals(START_MEMBER));
                List<ColdStartResult> rounds = test.run(specs);
                report.coldStart(rounds, test.length());
                starts.addAll(rounds);
            }
        }
        if (asksFor(RELAY)) {
            throughput.addAll(RelayBenchmark.run(specs.getLast(), pinning, effort, report));
        }
        List<FailoverResult> failovers =
                asksFor(FAILOVER) ? FailoverBenchmark.run(specs, effort, report) : List.of();
        List<HandshakeResult> handshakes =
                asksFor(HANDSHAKE)
                        ? new HandshakeBenchmark(pinning, effort, report)
                                .run(TlsPeers.choose(specs, report::note))
                        : List.of();
        PersistenceResult persistence =
                new PersistenceTests(specs, pinning, effort, report)
                        .run(this::asksFor, clients, pipelines);
        return new RunResult(
                started.toString(),
                Machine.describe(),
                arguments,
                versions,
                throughput,
                memory,
                stall,
                longOperations,
                eviction,
                churn,
                starts,
                failovers,
                handshakes,
                persistence);
    }

    private List<ServerSpec> serverSpecs() {
        List<ServerSpec> specs = new ArrayList<>();
        beside.forEach(program ->
                specs.add(
                        new ServerSpec(
                                String.valueOf(program.getFileName()),
                                List.of(program.toString()))));
        servers.forEach(text -> specs.add(ServerSpec.parse(text)));
        if (specs.isEmpty() && !path) {
            specs.add(ServerSpec.parse("redis=redis-server"));
        }
        if (servers.isEmpty()) {
            specs.add(ServerSpec.parse("dunlin=./dunlin-node"));
        }
        if (valkey != null) {
            specs.add(specs.size() - 1, new ServerSpec("valkey", List.of(valkey.toString())));
        }
        if (specs.stream().map(ServerSpec::name).distinct().count() < specs.size()) {
            throw new IllegalArgumentException("two servers have the same name");
        }
        return specs;
    }

    private Effort effort() {
        Effort base = quick ? quickEffort : Effort.full();
        int wanted = rounds == null ? base.rounds() : rounds;
        if (wanted < 1 || wanted > 1000) {
            throw new IllegalArgumentException("rounds must be 1 to 1000, not " + wanted);
        }
        return new Effort(
                wanted,
                base.measured(),
                base.warmUp(),
                keys == null ? base.keys() : keys,
                loadKeys == null ? base.loadKeys() : loadKeys,
                waitSeconds == null ? base.quietWaitMax() : Duration.ofSeconds(waitSeconds),
                tolerate / 100.0);
    }

    private boolean namesTests() {
        return requireNonNull(spec).commandLine().getParseResult().hasMatchedOption("--test");
    }

    private List<Workload> cells(Effort effort) {
        if (deployed && tls) {
            throw new IllegalArgumentException(
                    "--deployed and --tls cannot be combined; choose one");
        }
        if (deployed && !namesTests()) {
            if (overview || !pipelines.isEmpty() || !clients.isEmpty() || !valueBytes.isEmpty()) {
                throw new IllegalArgumentException(
                        "--deployed chooses pipelines, clients and sizes itself; add --test to choose others");
            }
            return DeployedBenchmark.usualCells(effort.keys());
        }
        List<String> known = new Tests();
        List<Command> loads = new ArrayList<>();
        for (String named : tests) {
            String test = named.toLowerCase(Locale.ROOT);
            if (!known.contains(test)) {
                throw new IllegalArgumentException(
                        "no test '" + test + "'; there are " + String.join(", ", known));
            }
            if (!OTHER_TESTS.contains(test) && !PersistenceTests.NAMES.contains(test)) {
                loads.add(Command.valueOf(test.toUpperCase(Locale.ROOT)));
            } else if ((tls || deployed) && namesTests()) {
                throw new IllegalArgumentException(
                        (tls ? "--tls" : "--deployed") + " measures commands only, not " + test);
            }
        }
        if (pipelines.isEmpty() && clients.isEmpty() && valueBytes.isEmpty()) {
            if (overview) {
                return Grid.overview(loads, effort.keys());
            }
            return quick ? Grid.quick(loads, effort.keys()) : Grid.full(loads, effort.keys());
        }
        if (overview) {
            throw new IllegalArgumentException(
                    "--overview chooses pipelines, clients and sizes itself; leave it or them out");
        }
        return Grid.cross(
                loads,
                pipelines.isEmpty() ? List.of(1, 16, 64) : pipelines,
                clients.isEmpty() ? List.of(50) : clients,
                valueBytes.isEmpty() ? List.of(3) : valueBytes,
                effort.keys());
    }

    private List<DataSet> dataSets() {
        List<DataSet> wanted = new ArrayList<>();
        for (DataSet data : DataSet.values()) {
            if (!data.isJson() && asksFor(data == DataSet.STRINGS ? MEMORY : MEMORY_TYPES)) {
                wanted.add(data);
            }
        }
        return wanted;
    }

    private boolean asksFor(String test) {
        return !tls && !deployed && tests.stream().anyMatch(test::equalsIgnoreCase);
    }

    private Path resultFile() throws IOException {
        if (keep != null) {
            return results.resolve("kept")
                    .resolve(keep.replaceAll("[^A-Za-z0-9._-]", "-") + ".json");
        }
        Files.createDirectories(results);
        String time = FILE_TIME.format(Instant.now()).toLowerCase(Locale.ROOT);
        return results.resolve(time + ".json");
    }
}
