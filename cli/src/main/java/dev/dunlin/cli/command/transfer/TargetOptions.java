// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import dev.dunlin.backup.load.JobGuard;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.LoadSource;
import dev.dunlin.cli.data.Preview;
import dev.dunlin.cli.data.Results;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// What `restore` and `import` do to their target.
public final class TargetOptions {
    @Option(names = "--dry-run", description = "Read and check all data, and change nothing.")
    public boolean dryRun;

    @Option(
            names = "--flush",
            description =
                    "Delete all keys and functions of the target first, once the data has been checked.")
    boolean flush;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    boolean yes;

    @Option(
            names = "--merge",
            description = "Keep the keys of the target, and replace those of the same name.")
    boolean merge;

    @Option(
            names = "--database",
            paramLabel = "N",
            description = "Load only this database, into database 0.")
    @Nullable Integer database;

    @Option(
            names = "--skip-modules",
            description =
                    "Leave out the data of modules that Dunlin does not have. Same as --accept module-keys,module-data.")
    boolean skipModules;

    @Mixin AcceptOptions accept = new AcceptOptions();

    @Option(
            names = "--skip-memory-check",
            description =
                    "Write without measuring whether the data fits under the target's maxmemory. With import --scan, also read a key that is larger than the source's free memory.")
    boolean skipMemoryCheck;

    @Option(
            names = "--rdb-version-check",
            paramLabel = "relaxed",
            description =
                    "Try data of a newer Redis or Valkey. Default: the directive of the target.")
    @Nullable String versionCheck;

    /// What an error leaves behind while no data has been written.
    public String stateBefore = "nothing was changed";

    /// @param keys the only ones to take; null for all
    /// @param slots the only ones to change; if that is not all, and all their keys are taken, they are replaced without `--flush`
    /// @param onlyMissing whether the target's keys stay as they are
    public Load load(
            Session session,
            DataOptions cluster,
            @Nullable KeyFilter keys,
            ChosenSlots slots,
            boolean onlyMissing,
            Staging staging,
            DataRun run)
            throws IOException {
        if (flush && merge) {
            throw CliException.usage("--flush and --merge are mutually exclusive", "leave one out");
        }
        if (onlyMissing && (flush || merge)) {
            throw CliException.usage(
                    "--only-missing excludes --flush and --merge", "leave one out");
        }
        if (database != null && database < 0) {
            throw CliException.usage("databases are numbered from 0", "--database 0");
        }
        var existing = merge ? LoadOptions.Existing.MERGE : LoadOptions.Existing.REFUSE;
        if (onlyMissing) {
            existing = LoadOptions.Existing.KEEP;
        }
        boolean replaces =
                existing == LoadOptions.Existing.REFUSE
                        && keys == null
                        && database == null
                        && !slots.equals(ChosenSlots.ALL);
        Set<OmissionKind> accepted = accept.kinds();
        if (skipModules) {
            accepted.addAll(Set.of(OmissionKind.MODULE_KEYS, OmissionKind.MODULE_DATA));
        }
        var options =
                new LoadOptions(
                        flush || replaces ? LoadOptions.Existing.FLUSH : existing,
                        database,
                        keys,
                        slots,
                        accepted,
                        skipMemoryCheck,
                        dryRun,
                        acceptsNewerVersions());
        if (!job(session).isEmpty()) {
            JobGuard.requireFirstRun(job(session), cluster.servers(session, run), run.progress());
        }
        var load = new Load(cluster.servers(session, run), options, staging, run.progress());
        run.stateNow(() -> Results.stateOf(load, stateBefore));
        return load;
    }

    /// {@return the identity of the chart's Job that runs this command, or an empty string}
    private static String job(Session session) {
        return session.environment().variable(JobGuard.VARIABLE);
    }

    public boolean acceptsNewerVersions() {
        if (versionCheck != null && !versionCheck.equals("relaxed")) {
            throw CliException.usage(
                    "--rdb-version-check can only be relaxed", "--rdb-version-check relaxed");
        }
        return "relaxed".equals(versionCheck);
    }

    public Preview preview(LoadSource source, Session session, DataOptions cluster, DataRun run)
            throws IOException {
        var preview =
                new Preview(
                        source,
                        cluster.servers(session, run),
                        dryRun,
                        new Preview.Question(
                                session.terminal(), Preview.Rule.BEFORE_A_LOSS, yes, stateBefore),
                        run);
        return job(session).isEmpty() ? preview : preview.calledBy(job(session));
    }
}
