// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.trial.RegionRounds;
import dev.dunlin.chaos.trial.TrialRounds;
import dev.dunlin.chaos.trial.TrialSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The command line of the Kubernetes trial.
@Command(
        name = "kubernetes",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Installs the Helm chart on the Kubernetes that KUBECONFIG names, into a namespace of its own, and does to it what"
                    + " operators do and what happens to them. Two ordinary cluster clients write all the time: a table tells the"
                    + " longest time in which a client could not write, and the acknowledged writes that are lost.",
            "",
            "Needs kubectl, helm and python3 on PATH.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all bars held",
            "1:a bar did not hold",
            "2:usage",
            "3:HARNESS, the trial could not be carried out"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  bin/dev kubernetes --short --client-prefix 'ip netns exec machine-1'",
            "  bin/dev kubernetes --steps all --helm=--set=cluster.durability=lossless    # no step may lose a write",
            "  bin/dev kubernetes --two-regions --image dunlin:ci",
            "  bin/dev kubernetes --steps machine --client-prefix ... --machine-stop 'docker kill $MACHINE' \\",
            "      --machine-start 'docker start $MACHINE'"
        })
final class KubernetesRun implements Callable<Integer> {
    private static final int KEYS = 1_000_000;
    private static final int KEYS_SHORT = 20_000;
    private static final int REMOVAL_MINUTES = 5;

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--short",
            description =
                    "Only install, delete a primary's pod, restart, and 3 -> 4 -> 3 shards with 20,000 keys. Without it: everything,"
                            + " and 3 -> 5 -> 3 shards with a million keys.")
    private boolean brief;

    @Option(
            names = "--steps",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Only these after the installation: upgrade, rollback, renew, pod, restart, scale, replicas, settings, image, drain, control-plane, kill,"
                            + " machine, two-primaries, two-machines, shard, all, grow.")
    private List<String> steps = new ArrayList<>();

    @Option(
            names = "--secure",
            description =
                    "Install with TLS, users, a password and tokens from a Secret, which the step 'renew' replaces. Needs"
                            + " --client-prefix, openssl and redis-cli.")
    private boolean secure;

    @Option(
            names = "--one-shard",
            description =
                    "Install one shard with two replicas. After each step, a client without cluster support writes through the Service. Needs --client-prefix and redis-cli.")
    private boolean oneShard;

    @Option(
            names = "--two-regions",
            description =
                    "Instead: two small releases with TLS, as a pair. Its steps are install, switchover, promote,"
                            + " rebuild, rejoin, return, restore and rehearse. Needs two machines, access to their"
                            + " NodePorts, curl, openssl and redis-cli.")
    private boolean twoRegions;

    @Option(
            names = "--keep",
            description =
                    "With --two-regions: leave the namespaces. To go on, give the same --namespace and --out,"
                            + " and the remaining --steps.")
    private boolean keep;

    @Option(
            names = "--outside",
            paramLabel = "ADDRESS",
            description =
                    "Install with external.enabled. The clients run on this computer, and start at the NodePort of the machine with this address.")
    private String outside = "";

    @Option(
            names = "--client-prefix",
            paramLabel = "COMMAND",
            description =
                    "Runs the program that follows with the network and the names of the cluster, so that clients need no image.")
    private String clientPrefix = "";

    @Option(
            names = "--client-image",
            paramLabel = "NAME:TAG",
            description =
                    "Without --client-prefix clients run in pods: Lettuce in one of the chart's image, redis-py in one of this, which"
                            + " has python3 with pip. Default: python:3.13.")
    private String clientImage = "python:3.13";

    @Option(
            names = "--client-timeout",
            paramLabel = "SECONDS",
            description =
                    "How long clients wait for a reply. Default: what their libraries do, which is up to a minute when a machine vanishes.")
    private int clientTimeoutSeconds;

    @Option(
            names = "--client-machine",
            paramLabel = "NAME",
            description = "The machine whose network the clients use. It is never stopped.")
    private String clientMachine = "";

    @Option(
            names = "--image",
            paramLabel = "NAME:TAG",
            description = "Image to begin with. Default: the chart's.")
    private String image = "";

    @Option(
            names = "--new-image",
            paramLabel = "NAME:TAG",
            description = "Image for the steps 'image' and 'upgrade'.")
    private String newImage = "";

    @Option(
            names = "--old-chart",
            paramLabel = "DIR",
            description =
                    "Chart of an earlier release to begin with, for the steps 'upgrade' and 'rollback'. --image is that release's.")
    private String oldChart = "";

    @Option(
            names = "--archive",
            paramLabel = "FILE",
            description = "Archive with images that --load brings to the machines first.")
    private String archive = "";

    @Option(
            names = "--load",
            paramLabel = "COMMAND",
            description = "Shell line that gives all machines the images in $ARCHIVE.")
    private String load = "";

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description =
                    "Namespace to make, and to remove at the end. Default: trial- and a number.")
    private String namespace = "";

    @Option(
            names = "--helm",
            paramLabel = "OPTION",
            description =
                    "A further option for helm, such as --helm=--set=resources.requests.cpu=100m.")
    private List<String> helmOptions = new ArrayList<>();

    @Option(
            names = "--machine-stop",
            paramLabel = "COMMAND",
            description = "Shell line that ends $MACHINE at once, as if its power had gone.")
    private String machineStop = "";

    @Option(
            names = "--machine-start",
            paramLabel = "COMMAND",
            description = "Shell line that brings $MACHINE back.")
    private String machineStart = "";

    @Option(
            names = "--kill",
            paramLabel = "COMMAND",
            description =
                    "Shell line that sends signal 9 to the node of pod $POD, whose uid is $POD_UID, on $MACHINE.")
    private String kill = "";

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Keys that lie there and move with the shards.")
    private @Nullable Integer keys;

    @Option(
            names = "--gap",
            paramLabel = "MS",
            description =
                    "Longest time in which a client may not be able to write during planned work. Default: 500. Where few cores are"
                            + " shared by everything, starting pods alone cost as much; a failover costs 2000 or more.")
    private long gapMs = 500;

    @Option(
            names = "--deadline",
            paramLabel = "SECONDS",
            description = "How long a change may take until all is quiet again. Default: 600.")
    private int deadlineSeconds = 600;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            description = "What to print at the end. Default: table.")
    private String output = "table";

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of everything random here. Default: a new one, which is printed.")
    private @Nullable Long seed;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Folder for index.html, histories and logs. Default: target/kubernetes.")
    private Path out = Path.of("target/kubernetes");

    @Override
    public Integer call() throws IOException {
        List<String> wanted = wantedSteps();
        if (System.getenv("KUBECONFIG") == null) {
            throw usage(
                    "set KUBECONFIG: this trial stops pods and machines, and guesses no cluster");
        }
        if (!List.of("table", "json").contains(output)) {
            throw usage("-o is table or json");
        }
        if (keep && !twoRegions) {
            throw usage("--keep needs --two-regions");
        }
        if (twoRegions && (brief || secure || oneShard || !oldChart.isEmpty())) {
            throw usage(
                    "--two-regions does not go with --short, --secure, --one-shard or --old-chart");
        }
        if (secure && clientPrefix.isBlank()) {
            throw usage("--secure needs --client-prefix");
        }
        if (oneShard && (secure || clientPrefix.isBlank())) {
            throw usage("--one-shard needs --client-prefix, and does not go with --secure");
        }
        if (!outside.isEmpty() && !clientPrefix.isBlank()) {
            throw usage("--outside runs the clients on this computer, without --client-prefix");
        }
        if (archive.isEmpty() != load.isEmpty()) {
            throw usage("--archive and --load belong together");
        }
        Files.createDirectories(out);
        TrialSettings settings = settings();
        PrintWriter story = commandLine().getErr();
        PrintWriter print = commandLine().getOut();
        boolean table = output.equals("table");
        printLine(story, "namespace %s, seed %d".formatted(settings.namespace(), settings.seed()));
        var report =
                new Report(
                        table ? print : story,
                        out,
                        settings.seed(),
                        twoRegions ? List.of() : TrialRounds.COLUMNS);
        Consumer<String> tell = line -> printLine(story, line);
        ArrayNode results =
                untilInterrupted(() ->
                        twoRegions
                                ? RegionRounds.run(settings, wanted, keep, tell, report)
                                : TrialRounds.run(settings, wanted, tell, report));
        boolean held = report.end(Verdict.PASS) == Verdict.PASS;
        if (!table) {
            ObjectNode all = results.objectNode().put("held", held).put("seed", settings.seed());
            printLine(print, all.set("steps", results).toPrettyString());
        }
        return held ? ExitCode.OK : ExitCode.SAFETY;
    }

    private static void printLine(PrintWriter to, String line) {
        to.println(line);
        to.flush();
    }

    /// Runs the trial. When this process is told to stop, interrupts the trial and holds up the exit until it has cleaned up.
    private static ArrayNode untilInterrupted(Supplier<ArrayNode> trial) {
        Thread self = Thread.currentThread();
        var over = new CountDownLatch(1);
        Thread hook =
                Thread.ofPlatform()
                        .unstarted(() -> {
                            if (over.getCount() > 0) {
                                self.interrupt();
                                awaitEnd(over);
                            }
                        });
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return trial.get();
        } finally {
            over.countDown();
        }
    }

    private static void awaitEnd(CountDownLatch over) {
        try {
            if (!over.await(REMOVAL_MINUTES, TimeUnit.MINUTES)) {
                System.err.println("the namespace may still be there");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private TrialSettings settings() {
        long firstSeed = seed == null ? new SplittableRandom().nextLong() >>> 16 : seed;
        String home = System.getProperty("dunlin.home", ".");
        int all = brief ? KEYS_SHORT : KEYS;
        return new TrialSettings(
                Path.of(home, "deploy", "helm", "dunlin"),
                oldChart,
                namespace.isEmpty() ? "trial-" + firstSeed % 100_000 : namespace,
                image,
                newImage,
                List.copyOf(helmOptions),
                secure,
                oneShard,
                outside,
                clientPrefix.isBlank() ? List.of() : List.of(clientPrefix.strip().split("\\s+")),
                clientImage,
                clientTimeoutSeconds,
                clientMachine,
                load,
                archive,
                machineStop,
                machineStart,
                kill,
                keys == null ? all : keys,
                brief ? 4 : 5,
                gapMs,
                Duration.ofSeconds(deadlineSeconds),
                out.toAbsolutePath(),
                firstSeed);
    }

    private List<String> wantedSteps() {
        List<String> known = twoRegions ? RegionRounds.names() : TrialRounds.names(false);
        for (String step : steps) {
            if (!known.contains(step)) {
                throw usage("no step '" + step + "': " + known);
            }
        }
        List<String> usual = twoRegions ? known : TrialRounds.names(brief);
        return steps.isEmpty() ? usual : List.copyOf(steps);
    }

    private ParameterException usage(String message) {
        return new ParameterException(commandLine(), message);
    }

    private picocli.CommandLine commandLine() {
        return Objects.requireNonNull(spec, "not started by picocli").commandLine();
    }
}
