// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.PodCluster;
import dev.dunlin.benchmarks.scale.pod.Program;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.benchmarks.server.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Scenarios in which a node sends a snapshot and then its log.
final class SyncWork {
    private static final int SLOW_BYTES_PER_SECOND = 12_000_000;

    private SyncWork() {}

    static void sync(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(0);
        Pod replica = bed.cluster.join(1).getFirst();
        bed.primary().awaitNoSnapshot();
        long before = fullSyncs(bed);
        measurement.time(
                bed,
                () -> {
                    bed.cluster.replicate(replica, bed.primary());
                    awaitSync(bed, replica, before + 1);
                });
        bed.compareCopy(replica);
    }

    static void twoSyncsAndBackup(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(0);
        List<Pod> replicas = bed.cluster.join(2);
        Path backups = bed.sandbox.directory().resolve("backups");
        bed.primary().awaitNoSnapshot();
        long before = fullSyncs(bed);
        measurement.time(
                bed,
                () -> {
                    bed.cluster.replicate(replicas.getFirst(), bed.primary());
                    // The others come too late to share the first snapshot.
                    Waits.until("the first sync begins", () -> fullSyncs(bed) > before);
                    Program backup = bed.cluster.clusterctl("backup", backups.toString());
                    bed.cluster.replicate(replicas.getLast(), bed.primary());
                    for (Pod replica : replicas) {
                        awaitSync(bed, replica, before + 3);
                    }
                    backup.awaitSuccess();
                    checkNoRetry(bed, before + 3);
                });
        for (Pod replica : replicas) {
            bed.compareCopy(replica);
        }
        bed.cluster.clusterctl("backup", backups.toString(), "--verify").awaitSuccess();
        Directories.delete(backups);
    }

    /// The replica is outside the cluster, because a member would connect to its primary directly.
    static void slowLink(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(1);
        Pod replica = bed.sandbox.newPod("cluster-enabled no");
        replica.start();
        long before = fullSyncs(bed);
        try (var link = new SlowLink(bed.primary().port(), SLOW_BYTES_PER_SECOND)) {
            measurement.time(
                    bed,
                    () -> {
                        replica.ask("REPLICAOF", "127.0.0.1", Integer.toString(link.port()));
                        awaitSync(bed, replica, before + 1);
                    });
            bed.compareCopy(replica);
            bed.sandbox.remove(replica);
        }
    }

    static void standby(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        var standby = new PodCluster(bed.sandbox, Testbed.SHARDS);
        standby.applyDurability();
        bed.prepare(0);
        try (Program follower =
                standby.clusterctl("standby", "follow", "--from", bed.primary().address())) {
            measurement.time(
                    bed,
                    () -> {
                        Waits.until(
                                "the copy begins",
                                () ->
                                        !follower.isAlive()
                                                || !standby.primary().ask("DBSIZE").equals("0"));
                        if (!follower.isAlive()) {
                            throw new IOException(follower.describeExit());
                        }
                        // The first wait ends with the copy, and the second with the writes during
                        // it.
                        bed.awaitCaughtUp(standby.primary());
                        bed.awaitCaughtUp(standby.primary());
                    });
            bed.compareCopy(standby.primary());
        }
        standby.remove();
        bed.cluster.clusterctl("standby", "end", "--yes").awaitSuccess();
    }

    static long fullSyncs(Testbed bed) throws IOException {
        return bed.primary().number("stats", "sync_full");
    }

    private static void awaitSync(Testbed bed, Pod replica, long fullSyncsMax)
            throws IOException, InterruptedException {
        Waits.until(
                replica + " is in sync", () -> fullSyncs(bed) > fullSyncsMax || replica.isInSync());
        checkNoRetry(bed, fullSyncsMax);
        bed.awaitCaughtUp(replica);
        checkNoRetry(bed, fullSyncsMax);
    }

    private static void checkNoRetry(Testbed bed, long fullSyncsMax) throws IOException {
        if (fullSyncs(bed) > fullSyncsMax) {
            throw new IOException("a full sync from " + bed.primary() + " failed and was retried");
        }
    }
}
