// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.benchmarks.scale.data.Pipeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Pods that form a cluster, and the role that each should have.
///
/// Thread: the scenario's.
public final class PodCluster {
    /// More JVMs that start together would starve a small machine.
    private static final int STARTS_AT_ONCE = 3;

    private final Sandbox sandbox;
    private final List<Pod> primaries = new ArrayList<>();
    private final List<Pod> replicas = new ArrayList<>();

    /// Starts primaries with equal shares of the slots, and waits until they serve.
    public PodCluster(Sandbox sandbox, int shards) throws IOException, InterruptedException {
        this(sandbox, shards, 0);
    }

    /// Same, with further members that have no slots. All start before any meets another, because the bus takes CPU time from the starts.
    public PodCluster(Sandbox sandbox, int shards, int spares)
            throws IOException, InterruptedException {
        this.sandbox = sandbox;
        List<Pod> started = start(shards + spares);
        for (int i = 0; i < shards; i++) {
            int first = Math.ceilDiv(i * Slot.COUNT, shards);
            int last = Math.ceilDiv((i + 1) * Slot.COUNT, shards) - 1;
            started.get(i).ask("CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
            started.get(i)
                    .ask(
                            "CLUSTER",
                            "ADDSLOTSRANGE",
                            Integer.toString(first),
                            Integer.toString(last));
        }
        meet(started);
    }

    /// {@return the primary of the first shard, which is the one that is filled}
    public Pod primary() {
        return primaries.getFirst();
    }

    public List<Pod> primaries() {
        return List.copyOf(primaries);
    }

    public List<Pod> replicas() {
        return List.copyOf(replicas);
    }

    public List<Pod> pods() {
        return Stream.concat(primaries.stream(), replicas.stream()).toList();
    }

    /// Switches lossless mode on, if the deployment has it.
    public void applyDurability() throws IOException, InterruptedException {
        if (sandbox.deployment().lossless()) {
            clusterctl("durability", "lossless", "--yes").awaitSuccess();
        }
    }

    public Program clusterctl(String... arguments) throws IOException {
        return sandbox.clusterctl(primary(), arguments);
    }

    /// {@return new members, which are primaries without slots}
    public List<Pod> join(int count) throws IOException, InterruptedException {
        List<Pod> started = start(count);
        meet(started);
        return started;
    }

    /// Records a primary that `clusterctl` has added.
    public void added(Pod primary) {
        primaries.add(primary);
    }

    /// Makes a member a replica, without waiting for its sync.
    public void replicate(Pod replica, Pod primary) throws IOException {
        replica.ask("CLUSTER", "REPLICATE", primary.ask("CLUSTER", "MYID"));
        primaries.remove(replica);
        replicas.add(replica);
    }

    /// Kills the first primary. The first replica is then expected to take over.
    public void killPrimary() {
        primaries.set(0, replicas.removeFirst()).kill();
    }

    public void removeLastReplica() throws IOException, InterruptedException {
        Pod replica = replicas.removeLast();
        String id = replica.ask("CLUSTER", "MYID");
        if (sandbox.deployment().lossless()) {
            // No node forgets a member of an in-sync set, or a keeper.
            for (Pod primary : primaries) {
                Waits.until(
                        primary + " has released " + replica,
                        () -> primary.ask("CLUSTER", "DURABILITY", "RELEASE", id).equals("OK"));
            }
        }
        sandbox.remove(replica);
        for (Pod pod : pods()) {
            Waits.until(
                    pod + " has forgotten " + replica,
                    () ->
                            pod.ask("CLUSTER", "NODES")
                                            .lines()
                                            .noneMatch(line -> line.startsWith(id))
                                    || pod.ask("CLUSTER", "FORGET", id).equals("OK"));
        }
    }

    /// Waits until every node serves, and knows the role of every other.
    public void awaitAgreement() throws InterruptedException {
        for (Pod pod : pods()) {
            Waits.until(
                    pod + " serves and knows all nodes",
                    () -> {
                        List<String> flags =
                                nodes(pod).stream()
                                        .map(fields -> fields.get(2).replace("myself,", ""))
                                        .toList();
                        return Collections.frequency(flags, "master") == primaries.size()
                                && Collections.frequency(flags, "slave") == replicas.size()
                                && pod.ask("CLUSTER", "INFO").contains("cluster_state:ok");
                    });
        }
    }

    /// Fails if a node does not have the role that it was given.
    public void checkRoles() throws IOException {
        for (Pod pod : pods()) {
            if (pod.isPrimary() != primaries.contains(pod)) {
                throw new IOException("unasked failover: " + pod + " has changed its role");
            }
        }
    }

    /// {@return for each slot, the port of the primary that claims it}
    ///
    /// @throws IOException if a slot has no owner, or is left open by a migration
    public int[] owners() throws IOException {
        int[] ports = new int[Slot.COUNT];
        for (Pod pod : primaries) {
            List<String> own =
                    nodes(pod).stream()
                            .filter(fields -> fields.get(2).contains("myself"))
                            .findFirst()
                            .orElseThrow();
            for (String range : own.subList(8, own.size())) {
                if (range.startsWith("[")) {
                    throw new IOException(pod + " has an open slot: " + range);
                }
                String[] ends = range.split("-", 2);
                Arrays.fill(
                        ports,
                        Integer.parseInt(ends[0]),
                        Integer.parseInt(ends[ends.length - 1]) + 1,
                        pod.port());
            }
        }
        if (Arrays.stream(ports).anyMatch(port -> port == 0)) {
            throw new IOException("no primary claims some of the slots");
        }
        return ports;
    }

    /// {@return a client of the primaries}
    public Pipeline pipeline(boolean evicts) throws IOException {
        int[] ports = owners();
        return new Pipeline(slot -> ports[slot], evicts);
    }

    /// Kills all nodes, and deletes their files.
    public void remove() throws IOException, InterruptedException {
        for (Pod pod : pods()) {
            sandbox.remove(pod);
        }
    }

    private static List<List<String>> nodes(Pod pod) throws IOException {
        return pod.ask("CLUSTER", "NODES")
                .lines()
                .map(line -> List.of(line.strip().split(" ", -1)))
                .toList();
    }

    private List<Pod> start(int count) throws IOException, InterruptedException {
        List<Pod> started = new ArrayList<>();
        while (started.size() < count) {
            started.add(sandbox.newPod());
        }
        Waits.inParallel(
                STARTS_AT_ONCE,
                first -> {
                    for (int i = first; i < count; i += STARTS_AT_ONCE) {
                        started.get(i).start();
                    }
                });
        return started;
    }

    private void meet(List<Pod> started) throws IOException, InterruptedException {
        for (Pod pod : started) {
            for (Pod member : pods()) {
                pod.ask("CLUSTER", "MEET", "127.0.0.1", Integer.toString(member.port()));
            }
            primaries.add(pod);
        }
        awaitAgreement();
    }
}
