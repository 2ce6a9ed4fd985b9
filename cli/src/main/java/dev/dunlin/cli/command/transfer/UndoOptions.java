// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.archive.PointInTime;
import dev.dunlin.backup.archive.RestoreTime;
import dev.dunlin.backup.archive.WriteFilter;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `restore` that `history` prints, to undo the writes that it has found.
public final class UndoOptions {
    @Option(
            names = "--undo-until",
            paramLabel = "TIME",
            description =
                    "Restore only the keys of the writes from --to-time to this time,"
                            + " each as it was before the first of them. A script or a transaction is undone whole."
                            + " The command history prints both times.")
    @Nullable String until;

    @Option(
            names = "--undo-command",
            paramLabel = "NAME",
            split = ",",
            description =
                    "With --undo-until: undo only these commands, and the rest of their scripts and transactions.")
    List<String> commands = new ArrayList<>();

    /// {@return null unless an undo is wanted}
    ///
    /// @param since that of `--to-time`
    /// @param keys null for all
    public PointInTime.@Nullable Undo undo(
            @Nullable Instant since,
            @Nullable KeyFilter keys,
            TargetOptions target,
            boolean onlyMissing)
            throws IOException {
        if (until == null && commands.isEmpty()) {
            return null;
        }
        Instant end = until == null ? null : RestoreTime.parse(until);
        if (since == null || end == null || !end.isAfter(since) || !(target.merge || onlyMissing)) {
            throw CliException.usage(
                    "an undo needs --to-time TIME, a later --undo-until TIME, and --merge or --only-missing",
                    Advice.of(clusterctl("history PLACE"), " prints the whole command"));
        }
        KeyFilter chosen = Objects.requireNonNullElse(keys, new KeyFilter(List.of(), List.of()));
        return new PointInTime.Undo(
                new WriteFilter(chosen.withoutFunctions(), Set.copyOf(commands)),
                end,
                target.merge);
    }
}
