// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.kubernetes.Namespace;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The steps of a trial, in their order. All but `grow` leave the cluster at its size: three shards with one replica each, or one with two.
final class Steps {
    static final String INSTALL = "install";
    static final String READ = "read";

    /// A setting that changes nothing for clients.
    private static final String SETTING = "cluster.config.slowlog-max-len";

    static final List<Step> ALL =
            List.of(
                    Step.possible(INSTALL, "install until the first write", true, Steps::install),
                    new Step(
                            "upgrade",
                            "upgrade from an earlier release",
                            false,
                            Steps::noOldRelease,
                            Steps::upgrade),
                    new Step(
                            "rollback",
                            "roll back to that release",
                            false,
                            trial ->
                                    trial.hasOldChart()
                                            ? "needs the step 'upgrade'"
                                            : noOldRelease(trial),
                            Steps::rollBack),
                    new Step(
                            "renew",
                            "renew all secrets",
                            false,
                            trial -> trial.settings().secure() ? "" : "needs --secure",
                            trial -> new Renewal(trial).run()),
                    Step.possible("pod", "delete a primary's pod", true, Steps::deletePrimary),
                    Step.possible("restart", "restart all StatefulSets", true, Steps::restart),
                    Step.possible("scale", "more shards and back", true, Steps::scale),
                    Step.possible("replicas", "one more replica and back", false, Steps::replicas),
                    Step.possible("settings", "changed settings", false, Steps::settings),
                    new Step(
                            "image",
                            "new image",
                            false,
                            trial -> needs(trial.settings().newImage(), "--new-image"),
                            Steps::newImage),
                    new Step(
                            "drain",
                            "drain a machine",
                            false,
                            Steps::noMachineToSpare,
                            Steps::drain),
                    Step.possible(
                            "control-plane",
                            "all that, control plane killed",
                            false,
                            Steps::withoutControlPlane),
                    new Step(
                            "kill",
                            "kill -9 of a primary",
                            false,
                            trial -> needs(trial.settings().kill(), "--kill"),
                            Steps::killPrimary),
                    new Step(
                            "machine",
                            "lose a machine",
                            false,
                            MachineSteps.ifPossible(Steps::noMachineToSpare),
                            MachineSteps::loseOne),
                    new Step(
                            "two-primaries",
                            "lose a machine with two primaries",
                            false,
                            MachineSteps.ifPossible(MachineSteps::noMachineWithTwoShards),
                            MachineSteps::loseTwoPrimaries),
                    new Step(
                            "two-machines",
                            "lose two machines, and recover",
                            false,
                            MachineSteps.ifPossible(MachineSteps::noMajorityToSpare),
                            MachineSteps::loseTwo),
                    Step.possible("shard", "delete a whole shard", false, Steps::deleteShard),
                    Step.possible("all", "delete all pods", false, Steps::deleteAll),
                    new Step(
                            "grow",
                            "from one shard to three",
                            false,
                            trial -> trial.settings().oneShard() ? "" : "needs --one-shard",
                            Steps::grow),
                    Step.possible(
                            READ,
                            "final reading of all keys",
                            true,
                            trial -> read(trial.clients())));

    private Steps() {}

    private static String needs(String value, String option) {
        return value.isEmpty() ? "needs " + option : "";
    }

    private static GapLimit install(Trial trial) {
        trial.install();
        if (!trial.clients()
                .await(trial.settings().deadline(), client -> client.journal().writes() > 0)
                .isEmpty()) {
            throw new NotHealedException("a client could not write: " + trial.whatIsMissing());
        }
        trial.tell("all clients write");
        trial.settle();
        return GapLimit.install();
    }

    static GapLimit read(Clients clients) {
        List<ClientWorkload> unread = clients.readAll(StepSchedule.ROUND);
        if (!unread.isEmpty()) {
            throw new NotHealedException(unread.getFirst().name() + " cannot read all keys");
        }
        return new GapLimit(0, 0, 0);
    }

    private static String noOldRelease(Trial trial) {
        TrialSettings settings = trial.settings();
        return List.of(settings.oldChart(), settings.image(), settings.newImage()).contains("")
                ? "needs --old-chart, --image and --new-image"
                : "";
    }

    private static GapLimit upgrade(Trial trial) {
        trial.upgradeRelease();
        trial.settle();
        return trial.planned();
    }

    private static GapLimit rollBack(Trial trial) {
        trial.rollBack();
        trial.settle();
        return trial.planned();
    }

    private static GapLimit grow(Trial trial) {
        trial.resize(3, trial.usual().replicas());
        return trial.planned();
    }

    private static GapLimit scale(Trial trial) {
        trial.resize(trial.settings().shardsMax(), trial.usual().replicas());
        trial.resize(trial.usual().shards(), trial.usual().replicas());
        return trial.planned();
    }

    private static GapLimit replicas(Trial trial) {
        trial.resize(trial.usual().shards(), trial.usual().replicas() + 1);
        trial.resize(trial.usual().shards(), trial.usual().replicas());
        return trial.planned();
    }

    private static GapLimit newImage(Trial trial) {
        trial.setImage(trial.settings().newImage());
        trial.upgrade(trial.settings().newImage());
        trial.settle();
        return trial.planned();
    }

    private static GapLimit settings(Trial trial) {
        int length = 100 + trial.random().nextInt(100);
        trial.set(SETTING, Integer.toString(length));
        trial.settle();
        trial.requireSetting("slowlog-max-len", Integer.toString(length));
        return trial.planned();
    }

    private static GapLimit restart(Trial trial) {
        trial.tell("kubectl rollout restart");
        trial.namespace()
                .kubectl("rollout", "restart", "statefulset", "-l", trial.namespace().selector(""));
        trial.settle();
        return trial.planned();
    }

    private static GapLimit deletePrimary(Trial trial) {
        String pod = trial.primaries().getFirst().name();
        trial.tell("kubectl delete pod " + pod);
        trial.namespace().kubectl("delete", "pod", pod, "--wait=false");
        trial.settle();
        return trial.planned();
    }

    private static GapLimit drain(Trial trial) {
        String machine = Machines.toSpare(trial).orElseThrow();
        trial.inject(
                () -> evictAll(trial, machine),
                () -> {
                    trial.tell("kubectl uncordon " + machine);
                    Namespace.run("kubectl", "uncordon", machine);
                });
        // Volumes may be tied to the machine, so pods may have to wait for it.
        trial.awaitWriting();
        trial.repair();
        trial.settle();
        return trial.planned();
    }

    /// A pod whose volume is tied to the machine cannot start elsewhere, so the budget releases no second one. kubernetes-operations.md has the way on.
    private static void evictAll(Trial trial, String machine) {
        Duration deadline = trial.settings().deadline();
        trial.tell("kubectl drain " + machine);
        boolean ended =
                Cluster.await(
                        deadline,
                        () -> {
                            Shell.Result result =
                                    Shell.attempt(
                                            deadline,
                                            Map.of(),
                                            drainCommand(machine, "--timeout=30s"));
                            if (result.succeeded()) {
                                return true;
                            }
                            if (result.error().contains("more than one PodDisruptionBudget")) {
                                throw new NotHealedException(
                                        "the drain has failed: " + result.error().strip());
                            }
                            if (Release.in(trial.namespace()).nodes().stream()
                                    .noneMatch(pod -> pod.machine().isEmpty())) {
                                return false;
                            }
                            trial.tell("a pod is pending; kubectl drain --disable-eviction");
                            Shell.run(
                                    deadline,
                                    Map.of(),
                                    drainCommand(machine, "--disable-eviction"));
                            return true;
                        });
        if (!ended) {
            throw new NotHealedException(
                    "the disruption budget does not let " + machine + " be drained");
        }
    }

    private static List<String> drainCommand(String machine, String option) {
        return List.of(
                "kubectl",
                "drain",
                machine,
                "--ignore-daemonsets",
                "--delete-emptydir-data",
                option);
    }

    private static GapLimit withoutControlPlane(Trial trial) {
        List<Runnable> changes =
                List.of(
                        () -> trial.resize(4, trial.usual().replicas()),
                        () -> restart(trial),
                        () -> deletePrimary(trial),
                        () -> trial.resize(trial.usual().shards(), trial.usual().replicas()));
        for (Runnable change : changes) {
            try (var _ = new ControlPlaneKiller(trial)) {
                change.run();
            }
        }
        return trial.planned();
    }

    /// Runs a shell command that the user has given, with additional environment variables. It must succeed.
    static void runLine(Duration limit, Map<String, String> names, String line) {
        Shell.Result result = Shell.attempt(limit, names, List.of("sh", "-c", line));
        if (!result.succeeded()) {
            throw new HarnessException(
                    "'%s' with %s exited with %d: %s"
                            .formatted(line, names, result.exitCode(), result.error().strip()));
        }
    }

    private static GapLimit killPrimary(Trial trial) {
        Release.Pod pod = trial.primaries().getFirst();
        trial.tell("kill -9 of " + pod.name());
        runLine(
                Namespace.SHORT,
                Map.of("POD", pod.name(), "POD_UID", pod.uid(), "MACHINE", pod.machine()),
                trial.settings().kill());
        trial.awaitWriting();
        trial.settle();
        return trial.sudden();
    }

    private static GapLimit deleteShard(Trial trial) {
        String shard = trial.primaries().getFirst().owner();
        return deleteAtOnce(
                trial,
                Release.in(trial.namespace()).nodes().stream()
                        .filter(pod -> pod.owner().equals(shard))
                        .toList());
    }

    private static GapLimit deleteAll(Trial trial) {
        return deleteAtOnce(trial, Release.in(trial.namespace()).nodes());
    }

    private static GapLimit deleteAtOnce(Trial trial, List<Release.Pod> pods) {
        List<String> words = new ArrayList<>(List.of("delete", "pod", "--wait=false"));
        pods.forEach(pod -> words.add(pod.name()));
        trial.tell("kubectl " + String.join(" ", words));
        trial.namespace().kubectl(words.toArray(String[]::new));
        long backAfterMs = trial.awaitPodsBack();
        trial.tell("pods are back after " + backAfterMs + " ms");
        trial.settle();
        return GapLimit.untilBack(backAfterMs);
    }

    private static String noMachineToSpare(Trial trial) {
        Optional<String> machine = Machines.toSpare(trial);
        return machine.isPresent()
                ? ""
                : "no machine has a primary and neither clients nor anybody else's pods";
    }
}
