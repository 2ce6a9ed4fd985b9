// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.data.Model;
import dev.dunlin.benchmarks.scale.data.Shape;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.benchmarks.server.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Scenarios that write or load files.
final class FileWork {
    private FileWork() {}

    static void save(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(1);
        List<Model> atCut = bed.expected();
        Pod loader = bed.sandbox.newPod("cluster-enabled no", "appendonly no");
        measurement.time(
                bed,
                Disruption.NONE,
                () -> beginSave(bed.primary()),
                () -> awaitSave(bed.primary()));
        Files.createLink(
                loader.directory().resolve("dump.rdb"),
                bed.primary().directory().resolve("dump.rdb"));
        loader.start();
        Testbed.compare(loader, atCut);
        bed.sandbox.remove(loader);
    }

    static void rewrite(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(1);
        measurement.time(
                bed,
                () -> {
                    Waits.until(
                            "a rewrite begins",
                            () -> bed.primary().ask("BGREWRITEAOF").startsWith("Background"));
                    awaitRewrite(bed.primary());
                });
        bed.compare();
    }

    static void start(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        // A replica would take over, and its data would hide a loss in the file.
        bed.prepare(0);
        // The shutdown need not write a dump, which the start does not read.
        bed.primary().configure("save", "");
        measurement.time(
                bed,
                Disruption.OUTAGE,
                () -> {
                    bed.primary().stop();
                    measurement.restartClock();
                    bed.primary().start();
                });
        bed.cluster.awaitAgreement();
        bed.compare();
    }

    /// The steady clients use the target, which has a few keys of its own for them.
    static void restore(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        bed.prepare(0);
        Path backups = bed.sandbox.directory().resolve("backups");
        bed.cluster.clusterctl("backup", backups.toString()).awaitSuccess();
        var target =
                new Testbed(bed.sandbox, Testbed.SHARDS, bed.size, Shape.BLOCK_ITEMS, "target-");
        target.cluster.applyDurability();
        measurement.time(
                target,
                () ->
                        target.cluster
                                .clusterctl("restore", backups.toString(), "--merge", "--yes")
                                .awaitSuccess());
        Testbed.compare(
                target.primary(),
                Stream.concat(bed.expected().stream(), target.expected().stream()).toList());
        target.cluster.remove();
        Directories.delete(backups);
    }

    /// BGSAVE is refused while an automatic save or rewrite runs.
    static void beginSave(Pod pod) throws InterruptedException {
        Waits.until("a save begins", () -> pod.ask("BGSAVE").startsWith("Background"));
    }

    static void awaitSave(Pod pod) throws IOException, InterruptedException {
        await(pod, "rdb_last_bgsave_status", "rdb_bgsave_in_progress:0");
    }

    static void awaitRewrite(Pod pod) throws IOException, InterruptedException {
        await(
                pod,
                "aof_last_bgrewrite_status",
                "aof_rewrite_in_progress:0",
                "aof_rewrite_scheduled:0");
    }

    private static void await(Pod pod, String status, String... ended)
            throws IOException, InterruptedException {
        while (true) {
            String info = pod.ask("INFO", "persistence");
            if (!info.contains(status + ":ok")) {
                throw new IOException(pod + " reports " + status + ":err");
            }
            if (Stream.of(ended).allMatch(info::contains)) {
                return;
            }
            Waits.pause();
        }
    }
}
