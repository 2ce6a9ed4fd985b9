// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.LocalNode;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The advice about nodes that are down and shards that are stopped. All findings of one outage name the same command, with the options that its plan
/// needs.
final class OutageRemedies {
    private final Survivors survivors;
    private final boolean needsRecovery;
    private final Remedy recover;

    /// The advice if the copies could not be compared. It changes nothing.
    static final Remedy UNDECIDED =
            Remedy.clusterctl("recover --dry-run")
                    .noting(
                            "start the nodes that are down; it is not known which copy is the newest");

    OutageRemedies(Survivors survivors, boolean needsRecovery, Remedy recover) {
        this.survivors = survivors;
        this.needsRecovery = needsRecovery;
        this.recover = recover;
    }

    Remedy recover() {
        return recover;
    }

    /// If a recovery has to wait, the note that says why is kept.
    Remedy recoverNoting(String note) {
        return recover.arguments().equals(Remedy.WATCH.arguments())
                ? recover
                : recover.noting(note);
    }

    /// {@return `recover` if the cluster cannot heal by itself, or else `otherwise`}
    Remedy recoverOr(Remedy otherwise) {
        return needsRecovery ? recover : otherwise;
    }

    /// {@return how to get a node back, or to go on without it} `replace-node` refuses a node that is down and has slots.
    Remedy forNode(ClusterNode node) {
        Optional<Remedy> ofRunning =
                forScript(node).or(() -> LinkChecks.remedy(survivors.snapshot(), node));
        if (ofRunning.isPresent()) {
            return ofRunning.get();
        }
        Optional<HostPort> empty = survivors.snapshot().emptyNodeAt(node);
        if (empty.isPresent()) {
            return recoverOr(
                    node.slots().isEmpty()
                            ? Remedy.clusterctl("replace-node", node.id(), empty.get())
                                    .noting("if its files are left, start it with them instead")
                            : recoverNoting(
                                    "wait until a replica takes over; recover only if none does"));
        }
        if (node.address() == null && node.slots().isEmpty()) {
            return recoverOr(
                    Remedy.clusterctl("replace-node", node.id(), "HOST:PORT")
                            .noting(
                                    "start it again if its files are left; HOST:PORT is an empty node,"
                                            + " such as its reinstalled server"));
        }
        if (isLocal(survivors.snapshot(), node) && !survivors.isDeclaredLost(node)) {
            return survivors
                            .snapshot()
                            .silence(node.address())
                            .filter(NodeException::isHung)
                            .isPresent()
                    ? Remedy.WATCH.noting(
                            Advice.of(
                                    "its process is frozen or runs a long command; wait, continue it with SIGCONT, or kill it and then run ",
                                    Advice.clusterctl("up")))
                    : Remedy.clusterctl("up").noting("this starts the local nodes that are down");
        }
        if (node.slots().isEmpty()) {
            // Only the operator knows whether it will return, and a removed node cannot.
            return recoverOr(
                    Remedy.WATCH.noting(
                            Advice.of(
                                    "start it again, and it rejoins; only if it is gone for good, start an empty node and run ",
                                    Advice.clusterctl("replace-node", node.name(), "HOST:PORT"))));
        }
        return recoverOr(
                survivors.isDown(node)
                        ? recoverNoting(
                                "start it again, or wait until a replica takes over; recover only if it is gone for good and none does")
                        : Remedy.WATCH.noting("the other nodes do not report it as down yet"));
    }

    /// {@return how to end the script that keeps a node from answering; empty if none does}
    ///
    /// `clusterctl call` would end the scripts of all nodes.
    Optional<Remedy> forScript(ClusterNode node) {
        return survivors
                .snapshot()
                .silence(node.address())
                .flatMap(failure ->
                        failure.killCommand()
                                .map(kill ->
                                        Remedy.of(
                                                        "redis-cli -h",
                                                        failure.node().host(),
                                                        "-p",
                                                        failure.node().port())
                                                .with(kill.split(" ", -1))
                                                .noting(
                                                        "this ends the script, unless it has written; in that case, wait until it ends or a replica takes over")));
    }

    /// Without an address, `add-node` starts a node of the local cluster.
    ///
    /// @param idle an empty node that runs already
    static Remedy addReplica(
            ClusterSnapshot snapshot, ClusterNode primary, Optional<HostPort> idle) {
        if (new Survivors(snapshot).needsRecovery()) {
            return Remedy.NONE.noting("add a replica when the cluster serves all slots again");
        }
        Remedy add = Remedy.clusterctl("add-node --replica --primary", primary.name());
        if (idle.isPresent()) {
            return add.with(idle.get().toString())
                    .noting("that node is empty, and runs at the address of a lost one");
        }
        return isLocal(snapshot, primary)
                ? add
                : add.with("HOST:PORT").noting("HOST:PORT is an empty node");
    }

    /// {@return whether `clusterctl up` has started the cluster of a node} Redis and Valkey do not say, so there the address decides.
    private static boolean isLocal(ClusterSnapshot snapshot, ClusterNode node) {
        List<String> said =
                snapshot.topology().nodes().stream()
                        .flatMap(each ->
                                Stream.ofNullable(snapshot.infoOf(each).get(LocalNode.FIELD)))
                        .toList();
        HostPort address = node.address();
        return address != null
                && (said.isEmpty() || said.contains("1"))
                && Hosts.isLoopback(address.host());
    }
}
