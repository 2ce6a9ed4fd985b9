// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.PodCluster;
import dev.dunlin.benchmarks.scale.pod.Program;
import dev.dunlin.benchmarks.scale.pod.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// Scenarios that inspect or change the cluster.
final class ClusterWork {
    /// How long the source of a migration may take to delete its keys.
    private static final Duration CLEAN_UP_MAX = Duration.ofMinutes(2);

    private ClusterWork() {}

    static Scenario.Work clusterctl(String command) {
        return (bed, measurement) -> {
            measurement.count("nodes", bed.cluster.pods().size());
            measurement.time(bed, () -> bed.cluster.clusterctl(command).awaitSuccess());
            bed.compare();
        };
    }

    static void migrate(Testbed bed, Measurement measurement, int lastSlot)
            throws IOException, InterruptedException {
        bed.prepare(0);
        Pod target = bed.cluster.primaries().get(1);
        timeMigration(bed, measurement, target, () -> moveSlots(bed, target, lastSlot));
    }

    /// Migrates the slots with keys, up to `lastSlot`.
    static void moveSlots(Testbed bed, Pod target, int lastSlot)
            throws IOException, InterruptedException {
        if (!bed.sandbox.deployment().dunlin()) {
            importAtomically(bed.cluster, target, lastSlot);
            return;
        }
        String slots = Keys.FIRST_SLOT + "-" + lastSlot;
        try (Program reshard =
                bed.cluster.clusterctl(
                        "reshard", "--to", target.address(), "--slots", slots, "--yes")) {
            reshard.awaitSuccess();
        }
    }

    static void addNode(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(0);
        if (!bed.sandbox.deployment().dunlin()) {
            Pod joined = bed.cluster.join(1).getFirst();
            int share = Keys.LAST_SLOT / bed.cluster.primaries().size();
            timeMigration(
                    bed, measurement, joined, () -> importAtomically(bed.cluster, joined, share));
            return;
        }
        Pod added = bed.sandbox.newPod();
        added.start();
        timeMigration(
                bed,
                measurement,
                added,
                () -> {
                    bed.cluster
                            .clusterctl("add-node", added.address(), "--rebalance", "--yes")
                            .awaitSuccess();
                    bed.cluster.added(added);
                });
    }

    static void rebalance(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        Pod target = bed.cluster.primaries().getLast();
        timeMigration(
                bed,
                measurement,
                target,
                () ->
                        bed.cluster
                                .clusterctl(
                                        "rebalance",
                                        "--weight",
                                        target.address() + "=1.25",
                                        "--yes")
                                .awaitSuccess());
    }

    /// The nodes are children of this process. So the command of `--exec` asks for a restart with a file, and waits until that is deleted.
    static void restart(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(1);
        Pod replica = bed.cluster.replicas().getFirst();
        String exec =
                "f=\"$TMPDIR/restart-$NODE_PORT\"; touch \"$f\"; while [ -e \"$f\" ]; do sleep 0.1; done";
        measurement.time(
                bed,
                Disruption.OUTAGE,
                () -> {
                    Program restart =
                            bed.cluster.clusterctl(
                                    "restart",
                                    bed.primary().address(),
                                    replica.address(),
                                    "--exec",
                                    exec,
                                    "--settle",
                                    "1",
                                    "--yes");
                    while (restart.isAlive()) {
                        for (Pod pod : List.of(bed.primary(), replica)) {
                            Path request = bed.sandbox.directory().resolve("restart-" + pod.port());
                            if (Files.exists(request)) {
                                pod.stop();
                                pod.start();
                                Files.delete(request);
                            }
                        }
                        Waits.pause();
                    }
                    restart.awaitSuccess();
                });
        measurement.count(
                "full syncs of the restarted primary", replica.number("stats", "sync_full"));
        bed.compare();
        bed.compareCopy(replica);
    }

    static void failover(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        timeFailover(bed, measurement, () -> {});
    }

    /// Kills the first primary while its replica has all writes, so that async mode loses none either.
    static void timeFailover(Testbed bed, Measurement measurement, Waits.Action meanwhile)
            throws IOException, InterruptedException {
        Pod replica = bed.cluster.replicas().getFirst();
        long offset = bed.primary().number("replication", "master_repl_offset");
        Waits.until(
                replica + " has caught up",
                () ->
                        replica.isInSync()
                                && replica.number("replication", "slave_repl_offset") >= offset);
        measurement.time(
                bed,
                Disruption.OUTAGE,
                bed.cluster::killPrimary,
                () -> {
                    meanwhile.run();
                    bed.cluster.awaitAgreement();
                });
        bed.compare();
    }

    /// The clients also work while the sources delete the migrated keys.
    private static void timeMigration(
            Testbed bed, Measurement measurement, Pod target, Waits.Action migration)
            throws IOException, InterruptedException {
        long keys = countKeys(bed.cluster);
        int[] before = bed.cluster.owners();
        measurement.time(
                bed,
                Disruption.REDIRECTS,
                () -> {
                    migration.run();
                    awaitCleanUp(bed.cluster, keys);
                });
        if (Arrays.equals(before, bed.cluster.owners())) {
            throw new IOException("no slot has migrated");
        }
        measurement.count("keys on the target", Long.parseLong(target.ask("DBSIZE")));
        bed.compare();
    }

    /// Waits until the sources have deleted the migrated keys.
    static void awaitCleanUp(PodCluster cluster, long keys)
            throws IOException, InterruptedException {
        Waits.retry(
                CLEAN_UP_MAX,
                () -> {
                    if (countKeys(cluster) > keys) {
                        throw new IOException("a source has kept migrated keys");
                    }
                });
    }

    private static long countKeys(PodCluster cluster) throws IOException {
        long keys = 0;
        for (Pod primary : cluster.primaries()) {
            keys += Long.parseLong(primary.ask("DBSIZE"));
        }
        return keys;
    }

    /// `clusterctl` would migrate key by key between Redis nodes, which is not the best that they can do.
    private static void importAtomically(PodCluster cluster, Pod target, int lastSlot)
            throws IOException, InterruptedException {
        int[] owners = cluster.owners();
        int first = Keys.FIRST_SLOT;
        for (int slot = first; slot <= lastSlot; slot++) {
            if (slot < lastSlot && owners[slot + 1] == owners[slot]) {
                continue;
            }
            int last = slot;
            if (owners[last] != target.port()) {
                target.ask(
                        "CLUSTER",
                        "MIGRATION",
                        "IMPORT",
                        Integer.toString(first),
                        Integer.toString(last));
                Waits.until(
                        target + " has imported the slots",
                        () -> cluster.owners()[last] == target.port());
            }
            first = last + 1;
        }
    }
}
