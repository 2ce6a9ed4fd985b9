// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import dev.dunlin.backup.StoredBackup;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Plan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// Whether and how `restore` brings back settings and users. That is a change of the stored configuration like any other, with a plan.
public final class RestoreConfigurationOptions {
    @Option(
            names = "--with-config",
            description = "Restore settings and users too, before the data. Shows a plan and asks.")
    boolean with;

    @Option(names = "--only-config", description = "Restore settings and users, and no data.")
    public boolean only;

    @Option(
            names = "--except",
            paramLabel = "NAME",
            description = "Leave this setting, user or stored library as it is. May be repeated.")
    List<String> except = new ArrayList<>();

    public boolean isWanted() {
        return with || only;
    }

    public void requireValid(TargetOptions target) {
        if (only && (with || target.flush || target.merge)) {
            throw CliException.usage(
                    "--only-config writes no data, so it excludes --with-config, --flush and --merge",
                    "leave one out");
        }
        if (!except.isEmpty() && !isWanted()) {
            throw CliException.usage(
                    "--except is for settings and users", "add --with-config or --only-config");
        }
    }

    public static byte[] content(StoredBackup backup) throws IOException {
        return backup.configuration()
                .orElseThrow(() ->
                        new CliException(
                                ExitCode.PRECONDITION,
                                "the backup " + backup.address() + " has no settings and users",
                                "nothing was changed",
                                "the same without --with-config and --only-config"));
    }

    /// Shows the plan on stderr, because stdout is for the result of the restore, and carries it out as the options say. {@return it}
    public Plan run(
            Session session,
            Connection connection,
            byte[] content,
            TargetOptions target,
            String reason) {
        Plan plan = connection.call(c -> c.planRestore(content, except));

        var options = new ChangeOptions();
        options.dryRun = target.dryRun;
        options.yes = target.yes;
        options.reason = reason;
        if (target.yes && !target.dryRun) {
            plan.getStepsList().forEach(step -> session.note(Words.printable(step)));
        }
        var _ =
                new ChangeFlow(
                                new Session(session.terminal().onlyStderr(), session.environment()),
                                connection,
                                OutputFormat.TABLE,
                                options)
                        .run(plan, ChangeFlow.SAME_WITH_YES);
        return plan;
    }
}
