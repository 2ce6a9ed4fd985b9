// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.BusProtection;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.BusSecretPlans;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Gives nodes the file with the bus secret, before they get a stored configuration that names it (ADR 120). The secret is read from
/// the nodes each time, so it is in no plan and no journal.
///
/// Thread: that of the workflow.
final class BusSecretSteps {
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final StepContext context;
    private final ConfigurationCommands commands;

    BusSecretSteps(StepContext context) {
        this.context = context;
        this.commands = new ConfigurationCommands(context.client());
    }

    /// Stores the secret of a new cluster on its first node, which may still have that of a cluster that it has left.
    ///
    /// @param file empty for no secret
    /// @return what that node stores now
    StoredConfiguration begin(Step.Member first, StoredConfiguration stored, String file)
            throws NodeException, Failure.StepFailed {
        if (StoredBusSecret.fileIn(stored).orElse("").equals(file)) {
            return stored;
        }
        var _ = StepRunner.self(context, first);
        StoredConfiguration next;
        if (file.isEmpty()) {
            next = stored.next(Map.of(), List.of(StoredBusSecret.ITEM));
        } else {
            commands.setBusSecrets(first.address(), file, generate());
            next = stored.next(Map.of(StoredBusSecret.ITEM, file), List.of());
        }
        commands.store(first.address(), next);
        return next;
    }

    /// Gives a node that is about to join the secret that `stored` names, and then `stored` itself.
    void passOn(HostPort peer, HostPort node, StoredConfiguration stored, String file)
            throws NodeException, Failure.StepFailed {
        List<String> secrets = List.of();
        if (canTake(node)) {
            secrets = inUse(canTake(peer) ? List.of(peer) : members(), file).orElse(secrets);
        }
        if (!secrets.isEmpty()) {
            commands.setBusSecrets(node, file, secrets);
        }
        try {
            commands.overwrite(node, stored);
        } catch (NodeException e) {
            if (e.isTransient() || !secrets.isEmpty()) {
                throw e;
            }
            throw new Failure.StepFailed(
                    "NO_BUS_SECRET",
                    "the cluster has a bus secret, which cannot be passed on to " + e.text(),
                    "the node has not joined",
                    Advice.of(
                            "Redis, Valkey and Dunlin 1.3.0 cannot be given a secret. To a node of 1.3.0, copy "
                                    + file
                                    + " from the directory of a member, and then ",
                            clusterctl("workflow retry WORKFLOW")));
        }
    }

    /// Gives all members that answer the secret that most of them use, or a new one. That also repairs a lost or damaged file.
    ///
    /// @param exists whether the cluster has this secret already, so that a new one would split it
    void share(String file, boolean exists) throws NodeException {
        List<HostPort> members = members();
        Optional<List<String>> found = inUse(members, file);
        if (exists && found.isEmpty()) {
            return;
        }
        List<String> secrets = found.orElseGet(BusSecretSteps::generate);
        for (HostPort member : members) {
            commands.setBusSecrets(member, file, secrets);
        }
    }

    /// Lets a new node and its peer link without a secret, if the cluster exists and has none.
    void allowRemote(Step.Member peer, Step.Member node) throws NodeException, Failure.StepFailed {
        HostPort announced = StepRunner.self(context, node).address();
        if (Stream.concat(Stream.of(peer.address(), node.address()), Stream.ofNullable(announced))
                .allMatch(BusSecretPlans::isLoopback)) {
            return;
        }
        for (HostPort each : List.of(peer.address(), node.address())) {
            if (BusSecretPlans.isClosed(context.client().info(each))) {
                var _ = context.client().ask(each, "CLUSTER", "ALLOW-REMOTE");
            }
        }
    }

    private boolean canTake(HostPort node) throws NodeException {
        return BusProtection.of(context.client().info(node)).isPresent();
    }

    private List<HostPort> members() throws NodeException {
        ClusterSnapshot snapshot = context.snapshot();
        return snapshot.answering(node -> BusProtection.of(snapshot.infoOf(node)).isPresent());
    }

    private Optional<List<String>> inUse(List<HostPort> nodes, String file) throws NodeException {
        var found = new ArrayList<List<String>>();
        for (HostPort node : nodes) {
            found.add(commands.busSecrets(node, file));
        }
        return found.stream()
                .filter(secrets -> !secrets.isEmpty())
                .max(Comparator.comparingInt(secrets -> Collections.frequency(found, secrets)));
    }

    private static List<String> generate() {
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        return List.of(HexFormat.of().formatHex(secret));
    }
}
