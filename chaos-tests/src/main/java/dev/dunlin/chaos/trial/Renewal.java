// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.kubernetes.Namespace;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Replaces passwords, bus secret, token, certificate and authority in the three rounds of docs/operate/kubernetes-operations.md. No request may fail, and no pod
/// may restart.
///
/// Open connections would hide a mistake, so it keeps making new ones, and has the replicas log in again after each round.
///
/// Thread: one owner.
final class Renewal {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final List<String> AS_APP = List.of("--user", "app");

    private final Trial trial;
    private final Namespace namespace;
    private final Secrets secrets;
    private final RedisCli cli;
    private final List<String> nodes;
    private int logins;

    Renewal(Trial trial) {
        this.trial = trial;
        namespace = trial.namespace();
        secrets = trial.secrets();
        cli = trial.cli();
        nodes = Release.in(namespace).nodes().stream().map(Release.Pod::name).toList();
    }

    GapLimit run() {
        Credentials old = secrets.old();
        Credentials fresh = secrets.fresh();
        String containers = containers();

        round("old and new", List.of(old, fresh), node -> !admits(node, fresh).contains(false));
        secrets.handToClients(fresh);
        round("new and old", List.of(fresh, old), node -> uses(node, fresh));
        round("new alone", List.of(fresh), node -> !admits(node, old).contains(true));

        trial.tell(logins + " new connections were served meanwhile");
        require(containers().equals(containers), "a pod has restarted");
        checkControlPlane();
        checkNothingIsShown();
        trial.awaitWriting();
        for (ClientWorkload client : trial.clients().all()) {
            require(
                    client.journal().errors().isEmpty(),
                    "requests of " + client.name() + " failed");
        }
        return trial.planned();
    }

    private void round(String name, List<Credentials> valid, Predicate<String> hasArrived) {
        trial.tell("the Secret has " + name);
        secrets.publish(valid);
        List<String> waiting = new ArrayList<>(nodes);
        boolean everywhere =
                Cluster.await(
                        trial.settings().deadline(),
                        Clients.POLL,
                        () -> {
                            for (String node : nodes) {
                                require(
                                        cli.ask(node, "PING").isPresent(),
                                        node + " refused a new connection");
                                logins++;
                            }
                            while (!waiting.isEmpty() && hasArrived.test(waiting.getFirst())) {
                                waiting.removeFirst();
                            }
                            Cluster.pass(POLL);
                            return waiting.isEmpty();
                        });
        require(everywhere, "the Secret has not reached " + waiting);
        trial.tell("all nodes have it");
        for (String node : nodes) {
            require(
                    cli.ask(node, "CLIENT", "KILL", "TYPE", "replica").isPresent(),
                    node + " does not answer");
        }
        trial.settle();
    }

    /// {@return whether the node takes the password, the user's password, and the certificate}
    private List<Boolean> admits(String node, Credentials these) {
        return List.of(
                cli.ask(node, these.password(), List.of(), "PING").isPresent(),
                cli.ask(node, these.appPassword(), AS_APP, "PING").isPresent(),
                cli.ask(node, secrets.fresh().password(), these.shown(), "PING").isPresent());
    }

    /// {@return whether the node shows this certificate, and sends this password to its primary}
    private boolean uses(String node, Credentials these) {
        List<String> trust = List.of("--cacert", these.ca().toString());
        return cli.ask(node, these.password(), trust, "CONFIG", "GET", "masterauth")
                .orElse("")
                .contains(these.password());
    }

    private String containers() {
        return namespace.kubectl(
                "get",
                "pods",
                "-l",
                namespace.selector(""),
                "-o",
                "jsonpath={.items[*].status.containerStatuses[*].containerID}");
    }

    private void checkControlPlane() {
        String pod =
                namespace
                        .kubectl(
                                "get",
                                "pods",
                                "-l",
                                namespace.selector("control-plane"),
                                "-o",
                                "name")
                        .strip();
        String check =
                "exec "
                        + pod
                        + " -- /opt/java/bin/java @/opt/dunlin/java.options -Xmx64m -XX:+UseSerialGC dev.dunlin.cli.ClusterCtl check --server 127.0.0.1:7000";
        namespace.kubectl(check.split(" ", -1));
    }

    private void checkNothingIsShown() {
        String shown =
                namespace.kubectl("get", "pods,configmaps,events", "-o", "json")
                        + namespace.kubectl("logs", "--tail=-1", "-l", namespace.selector(""));
        for (Credentials each : List.of(secrets.old(), secrets.fresh())) {
            require(
                    each.secrets().stream().noneMatch(shown::contains),
                    "a pod, ConfigMap, event or log shows a secret");
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new NotHealedException(otherwise);
        }
    }
}
