// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.LoadCounts;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.output.Words;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `clusterctl restore`.
@Command(
        name = "restore",
        description = "Check a backup, then write it into a cluster of any size.",
        footer = {
            "",
            "Exit status: 4 when the target has keys or too little memory, 5 when the",
            "backup is damaged.",
            "",
            "Examples:",
            "  clusterctl restore backups           the newest, into an empty cluster",
            "  clusterctl restore backups/20260301T020000.123Z --flush",
            "  clusterctl restore s3://bucket/shop --seed 10.0.0.5:6379"
        })
final class RestoreCommand implements Callable<Integer> {
    private final Session session;

    @Mixin PlaceOptions place = new PlaceOptions();

    @Mixin TargetOptions target = new TargetOptions();

    @Mixin DataOptions cluster = new DataOptions();

    RestoreCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private Results.Result work(DataRun run) throws IOException {
        Load load = target.load(session, cluster, run);
        StoredBackup backup = new Catalog(place.store(session.environment(), run)).chosen();
        run.progress()
                .note("reading " + backup.address() + " (" + Words.bytes(backup.bytes()) + ")");
        LoadCounts tally = load.run(backup.inputs());
        return Results.loaded(
                "Restore", List.of(backup.address()), target.dryRun, tally, run.seconds());
    }
}
