// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.cluster.Capability.CLIENT_GROUPS;
import static dev.dunlin.chaos.cluster.Capability.CLOCK;
import static dev.dunlin.chaos.cluster.Capability.DISK;
import static dev.dunlin.chaos.cluster.Capability.FILES;
import static dev.dunlin.chaos.cluster.Capability.KILL;
import static dev.dunlin.chaos.cluster.Capability.LOCAL_TOOLS;
import static dev.dunlin.chaos.cluster.Capability.MEMBERSHIP;
import static dev.dunlin.chaos.cluster.Capability.PACKET_DELAY;
import static dev.dunlin.chaos.cluster.Capability.PARTITION;
import static dev.dunlin.chaos.cluster.Capability.PAUSE;
import static dev.dunlin.chaos.cluster.Capability.RESTART;

import dev.dunlin.chaos.cluster.Capability;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// The catalogue of the faults that a schedule can contain.
public final class FaultTypes {
    // spotless:off
    /// The faults that [RandomFaults] plans together; [ClusterctlFaults] plans the others.
    static final List<FaultType> DIRECT = List.of(
        type("partition-majority",     "partition",  "split the nodes into a minority and a majority",          NetworkFaults::majority, PARTITION),
        type("partition-primary",      "partition",  "cut a primary off from all other nodes",                  NetworkFaults::primary, PARTITION),
        type("partition-one-way",      "partition",  "drop the packets to a node, or those from it",            NetworkFaults::oneWay, PARTITION),
        type("partition-bridge",       "partition",  "split the nodes in two; one node reaches both halves",    NetworkFaults::bridge, PARTITION),
        type("partition-ring",         "partition",  "let each node see a different majority",                  NetworkFaults::ring, PARTITION),
        type("partition-bus",          "partition",  "cut only the cluster bus of a node",                      NetworkFaults::bus, PARTITION),
        type("partition-replication",  "partition",  "cut only the replication of a primary",                   NetworkFaults::replication, PARTITION),
        type("partition-disconnect",   "partition",  "cut replication, and close its connections",              NetworkFaults::disconnect, PARTITION),
        type("partition-with-clients", "partition",  "cut off a primary together with some clients",            NetworkFaults::withClients, PARTITION, CLIENT_GROUPS),
        type("delay",                  "network",    "delay the packets of a node",                             NetworkFaults::delay, PARTITION, PACKET_DELAY),
        type("packet-loss",            "network",    "drop 5 to 40 % of the packets of a node",                 NetworkFaults::loss, PARTITION),
        type("reset",                  "network",    "reset connections of a node at random",                   NetworkFaults::reset, PARTITION),
        type("kill-node",              "kill",       "kill -9 a node and start it later",                       ProcessFaults::killNode, KILL, RESTART),
        type("quick-restart",          "kill",       "kill -9 a node and start it at once",                     ProcessFaults::quickRestart, KILL, RESTART),
        type("kill-all",               "kill",       "kill -9 all nodes",                                       ProcessFaults::killAll, KILL, RESTART),
        type("restart-old-files",      "restart",    "restart a node with earlier data files",                  RestartFaults::oldFiles, KILL, RESTART, PAUSE, FILES),
        type("restart-old-dir",        "restart",    "restart a node with earlier data files and nodes.conf",   RestartFaults::oldDirectory, KILL, RESTART, PAUSE, FILES),
        type("restart-no-data",        "restart",    "restart a node with only its nodes.conf",                 RestartFaults::noData, KILL, RESTART, FILES),
        type("restart-empty-dir",      "restart",    "restart a node empty, with a new node id",                RestartFaults::emptyDirectory, KILL, RESTART, FILES, MEMBERSHIP),
        type("pause",                  "pause",      "stop the process of a node and resume it later",          ProcessFaults::pauseNode, PAUSE),
        type("power-cut",              "disk",       "kill a node and drop what it has not synced",             DiskFaults::powerCutNode, KILL, RESTART, PAUSE, DISK),
        type("power-cut-all",          "disk",       "cut the power of all nodes",                              DiskFaults::powerCutAll, KILL, RESTART, PAUSE, DISK),
        type("disk-full",              "disk",       "fill the disk of a node",                                 DiskFaults::fullNode, RESTART, DISK),
        type("disk-stall",             "disk",       "block all writes to the disk of a node",                  DiskFaults::stallNode, DISK),
        type("file-restart",           "file",       "kill a node, damage one of its files, and start it",      FileFaults::restart, KILL, RESTART, PAUSE, FILES),
        type("file-restart-shard",     "file",       "kill a shard; the node with a damaged file starts first", FileFaults::restartShard, KILL, RESTART, PAUSE, FILES),
        type("file-running",           "file",       "damage a file of a running node",                         FileFaults::running, KILL, RESTART, PAUSE, FILES),
        type("commit-replica-link",    "commit",     "cut the link of replicas, then take the primary away",    CommitFaults::replicaLink, PARTITION, KILL, RESTART, PAUSE),
        type("commit-replica-disk",    "commit",     "stall the disk of replicas, then take the primary away",  CommitFaults::replicaDisk, KILL, RESTART, PAUSE, DISK),
        type("commit-primary-link",    "commit",     "cut the link to a primary, then take replicas away",      CommitFaults::primaryLink, PARTITION, KILL, RESTART, PAUSE),
        type("commit-primary-disk",    "commit",     "stall the disk of a primary, then take replicas away",    CommitFaults::primaryDisk, KILL, RESTART, PAUSE, DISK),
        type("commit-keepers",         "commit",     "cut a primary off, and disconnect its replicas",          CommitFaults::keepers, PARTITION),
        type("commit-dropped",         "commit",     "take the primary away after it has dropped a replica",    CommitFaults::dropped, PARTITION, KILL, RESTART, PAUSE),
        type("commit-joining",         "commit",     "take the primary away while a replica joins",             CommitFaults::joining, PARTITION, KILL, RESTART, PAUSE),
        type("commit-second-write",    "commit",     "commit a write, lose the next, and read their key",       CommitFaults::secondWrite, KILL, RESTART, PAUSE),
        type("endure-two-nodes",       "endure",     "take two nodes away; all shards must serve",              EnduranceFaults::twoNodes, KILL, RESTART, PAUSE),
            type("endure-stutter",         "endure",     "stop a replica again and again; it must be dropped",      EnduranceFaults::stutter, PAUSE),
            type("endure-all-disks",       "endure",     "stall all disks; no primary may be replaced",             EnduranceFaults::allDisks, DISK),
            type("endure-primary-disk",    "endure",     "stall a primary's disk; it must learn of the failover",   EnduranceFaults::primaryDisk, DISK),
            type("endure-last-copy",       "endure",     "cut the power of a primary that is left alone",           EnduranceFaults::lastCopy, KILL, RESTART, PAUSE, DISK),
            type("clock-jump",             "clock",      "move the wall clock of a node by up to 10 minutes",       ClockFaults::jump, CLOCK),
        type("migrate-slots",          "operations", "migrate busy slots to another shard",                     OperationFaults::migrateSlots),
        type("add-node",               "operations", "add a primary, give it a busy slot, and remove it later", OperationFaults::addNode, MEMBERSHIP),
        type("remove-node",            "operations", "remove a replica and add a new one later",                OperationFaults::removeNode, MEMBERSHIP),
        type("failover",               "operations", "send CLUSTER FAILOVER to a replica",                      OperationFaults::failover),
        type("kill-control-plane",     "operations", "kill -9 the control plane during a reshard",              ControlPlaneFault::prepare, LOCAL_TOOLS));
    // spotless:on

    /// All faults, by group.
    public static final List<FaultType> ALL =
            Stream.concat(DIRECT.stream(), ClusterctlFaults.ALL.stream()).toList();

    private FaultTypes() {}

    /// {@return the faults of a group, the fault with this name, or for `all` every fault; empty for an unknown name}
    public static List<FaultType> named(String name) {
        return ALL.stream()
                .filter(type ->
                        name.equals("all") || name.equals(type.group()) || name.equals(type.name()))
                .toList();
    }

    static FaultType single(String name) {
        return ALL.stream()
                .filter(type -> type.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown fault '"
                                        + name
                                        + "'; the faults are "
                                        + String.join(
                                                ", ", ALL.stream().map(FaultType::name).toList())));
    }

    private static FaultType type(
            String name,
            String group,
            String description,
            Function<FaultContext, Fault> prepare,
            Capability... needs) {
        return new FaultType(name, group, Set.of(needs), description, prepare);
    }
}
