// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.LoadCounts;
import dev.dunlin.cli.Connection;
import dev.dunlin.cli.command.options.DataOptions;
import dev.dunlin.cli.command.options.PlaceOptions;
import dev.dunlin.cli.command.options.RestoreConfigurationOptions;
import dev.dunlin.cli.command.options.TargetOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Plan;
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
            "  clusterctl restore backups --with-config --except olduser",
            "  clusterctl restore s3://bucket/shop --seed 10.0.0.5:6379"
        })
final class RestoreCommand implements Callable<Integer> {
    private final Session session;

    @Mixin PlaceOptions place = new PlaceOptions();

    @Mixin TargetOptions target = new TargetOptions();

    @Mixin RestoreConfigurationOptions configuration = new RestoreConfigurationOptions();

    @Mixin DataOptions cluster = new DataOptions();

    RestoreCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        configuration.requireValid(target);
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private Results.Result work(DataRun run) throws IOException {
        Load load = target.load(session, cluster, run);
        StoredBackup backup = new Catalog(place.store(session.environment(), run)).chosenWhole();
        run.progress()
                .note("reading " + backup.address() + " (" + Words.bytes(backup.bytes()) + ")");
        if (!configuration.only && !backup.missingSlots().isEmpty()) {
            run.progress()
                    .note(
                            "warning: this backup is partial: it has no keys of the slots "
                                    + backup.missingSlots());
        }
        if (!configuration.isWanted()) {
            Results.Result result = data(load, backup, run);
            run.progress()
                    .note(
                            backup.hasConfiguration()
                                    ? "note: settings and users are not restored without --with-config; --only-config restores them alone"
                                    : "note: this backup has no settings and users, so --with-config cannot restore any");
            return result;
        }
        byte[] content = RestoreConfigurationOptions.content(backup);
        if (configuration.only) {
            return Results.configured(backup, target.dryRun, restore(content, backup, run));
        }
        // The settings come first, because they decide whether the data fits.
        load.requireTarget();
        backup.verify(run.progress());
        Plan plan = restore(content, backup, run);
        if (!target.dryRun && plan.getStepsCount() > 0) {
            target.stateBefore = "settings and users are restored, and no data was changed";
        }
        return Results.withConfiguration(data(load, backup, run), plan);
    }

    private Results.Result data(Load load, StoredBackup backup, DataRun run) throws IOException {
        LoadCounts tally = load.run(backup.inputs());
        return Results.loaded(
                "Restore", List.of(backup.address()), target.dryRun, tally, run.seconds());
    }

    private Plan restore(byte[] content, StoredBackup backup, DataRun run) {
        try (Connection connection = cluster.controlPlane(session, run)) {
            return run.ask(() ->
                    configuration.run(
                            session, connection, content, target, "restore of " + backup.name()));
        }
    }
}
