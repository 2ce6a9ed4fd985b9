// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.kubernetes.Namespace;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The steps of a trial that stop machines.
final class MachineSteps {
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final String ACCEPT_LOSS = "--accept-data-loss";

    private MachineSteps() {}

    /// {@return `obstacle`, for a trial that can stop machines at all}
    static Function<Trial, String> ifPossible(Function<Trial, String> obstacle) {
        return trial ->
                trial.settings().machineStop().isEmpty()
                                || trial.settings().machineStart().isEmpty()
                        ? "needs --machine-stop and --machine-start"
                        : obstacle.apply(trial);
    }

    static GapLimit loseOne(Trial trial) {
        return lose(trial, Machines.toSpare(trial).orElseThrow());
    }

    private static GapLimit lose(Trial trial, String machine) {
        stop(trial, machine);
        trial.awaitWriting();
        trial.repair();
        trial.settle();
        return trial.sudden();
    }

    private static void stop(Trial trial, String machine) {
        Map<String, String> names = Map.of("MACHINE", machine);
        trial.inject(
                () -> {
                    trial.tell("machine " + machine + " is gone");
                    Steps.runLine(Namespace.SHORT, names, trial.settings().machineStop());
                },
                () -> {
                    trial.tell("machine " + machine + " comes back");
                    Steps.runLine(Namespace.SHORT, names, trial.settings().machineStart());
                });
    }

    static String noMachineWithTwoShards(Trial trial) {
        return ofTwoShards(trial).isPresent()
                ? ""
                : "no machine has pods of two shards and neither clients nor anybody else's pods";
    }

    private static Optional<List<Release.Pod>> ofTwoShards(Trial trial) {
        return Machines.podsToSpare(trial).stream()
                .map(pods ->
                        List.copyOf(
                                pods.stream()
                                        .collect(
                                                Collectors.toMap(
                                                        Release.Pod::owner,
                                                        pod -> pod,
                                                        (one, _) -> one,
                                                        TreeMap::new))
                                        .values()))
                .filter(pods -> pods.size() >= 2)
                .map(pods -> pods.subList(0, 2))
                .findFirst();
    }

    static GapLimit loseTwoPrimaries(Trial trial) {
        List<Release.Pod> pods = ofTwoShards(trial).orElseThrow();
        for (Release.Pod pod : pods) {
            if (!leads(trial, pod)) {
                trial.tell("CLUSTER FAILOVER at " + pod.name());
                var _ = trial.ask(pod, "CLUSTER", "FAILOVER");
                await(trial, pod.name() + " is a primary", () -> leads(trial, pod));
            }
        }
        trial.settle();
        return lose(trial, pods.getFirst().machine());
    }

    private static boolean leads(Trial trial, Release.Pod pod) {
        return trial.ask(pod, "INFO", "replication").orElse("").contains("role:master");
    }

    static String noMajorityToSpare(Trial trial) {
        if (trial.settings().secure()) {
            return "does not go with --secure";
        }
        long lost = Machines.podsToSpare(trial).stream().limit(2).mapToLong(List::size).sum();
        return 2 * lost >= trial.usual().nodes() && lost < trial.usual().nodes()
                ? ""
                : "needs two machines with most of the pods, and neither clients nor anybody else's pods";
    }

    /// The control plane may be on a lost machine, so clusterctl runs in a pod that is left. The lost machines come back with their volumes.
    static GapLimit loseTwo(Trial trial) {
        List<Release.Pod> lost =
                Machines.podsToSpare(trial).stream().limit(2).flatMap(List::stream).toList();
        List<String> machines = lost.stream().map(Release.Pod::machine).distinct().toList();
        List<Release.Pod> left =
                Release.in(trial.namespace()).nodes().stream()
                        .filter(pod -> !machines.contains(pod.machine()))
                        .toList();
        List<Release.Pod> ofLostShards =
                lost.stream()
                        .filter(pod ->
                                left.stream().noneMatch(other -> other.owner().equals(pod.owner())))
                        .toList();
        boolean shardGone = !ofLostShards.isEmpty();
        long startNs = System.nanoTime();
        machines.forEach(machine -> stop(trial, machine));

        var command = new ArrayList<String>();
        await(
                trial,
                "check advises a recovery",
                () -> {
                    command.clear();
                    command.addAll(advice(trial, left.getFirst()));
                    return command.contains("recover")
                            && command.contains(ACCEPT_LOSS) == shardGone;
                });
        if (shardGone) {
            startBlank(trial, ofLostShards.getFirst(), machines);
            // In lossless mode, the advice has a placeholder for it.
            command.removeAll(List.of("--spare", "HOST:PORT"));
            command.addAll(List.of("--spare", trial.address(ofLostShards.getFirst())));
        }
        command.add("--yes");
        trial.tell("clusterctl " + String.join(" ", command));
        Shell.Result result = clusterctl(trial, left.getFirst(), command);
        if (!result.succeeded()) {
            throw new NotHealedException(
                    "the advised command has failed: " + result.error().strip());
        }
        long recoveredAfterMs = (System.nanoTime() - startNs) / 1_000_000;
        trial.awaitWriting();
        trial.repair();
        trial.settle();
        if (shardGone) {
            refill(trial);
        }
        return GapLimit.recovery(recoveredAfterMs, trial.isLossless(), shardGone);
    }

    /// {@return the arguments of the first remedy that `check` names}
    private static List<String> advice(Trial trial, Release.Pod pod) {
        String output = clusterctl(trial, pod, List.of("check", "-o", "json")).output();
        var words = new ArrayList<String>();
        if (output.startsWith("{")) {
            Namespace.json(output)
                    .findPath("findings")
                    .path(0)
                    .path("remedyArguments")
                    .forEach(word -> words.add(word.asText()));
        }
        return words.stream().skip(1).toList();
    }

    private static Shell.Result clusterctl(Trial trial, Release.Pod pod, List<String> arguments) {
        var words =
                new ArrayList<>(
                        trial.namespace()
                                .command(
                                        "exec",
                                        pod.name(),
                                        "--",
                                        "/opt/java/bin/java",
                                        "@/opt/dunlin/java.options",
                                        "-Xmx192m",
                                        "dev.dunlin.cli.ClusterCtl"));
        words.addAll(arguments);
        words.add("--seed=" + trial.address(pod));
        if (trial.hasPassword()) {
            words.add("--password-file=/etc/secrets/password");
        }
        return Shell.attempt(trial.settings().deadline(), Map.of(), words);
    }

    /// Gives up a pod's volume, as kubernetes-operations.md describes it.
    private static void startBlank(Trial trial, Release.Pod pod, List<String> lostMachines) {
        for (String machine : lostMachines) {
            trial.inject(
                    () -> Namespace.run("kubectl", "cordon", machine),
                    () -> Namespace.run("kubectl", "uncordon", machine));
        }
        trial.tell("kubectl delete pvc and pod " + pod.name());
        trial.namespace().kubectl("delete", "pvc", "data-" + pod.name(), "--wait=false");
        trial.namespace().kubectl("delete", "pod", pod.name(), "--force", "--ignore-not-found");
        await(
                trial,
                "a blank node answers in " + pod.name(),
                () -> trial.ask(pod, "PING").isPresent());
    }

    /// Two of three machines have one whole shard, so the keys of the other two shards must be there.
    private static void refill(Trial trial) {
        long missing = trial.filler("check");
        trial.tell(missing + " old keys were lost with their shard");
        if (2 * missing > trial.settings().keys() || trial.filler("fill") > 0) {
            throw new NotHealedException(
                    "more keys are missing than the lost shard had, or they cannot be written again");
        }
    }

    private static void await(Trial trial, String what, BooleanSupplier condition) {
        if (!Cluster.await(trial.settings().deadline(), POLL, condition)) {
            throw new NotHealedException("waited in vain until " + what);
        }
        trial.tell(what);
    }
}
