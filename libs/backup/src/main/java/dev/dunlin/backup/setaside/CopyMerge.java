// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.setaside;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.model.Approval;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.FileInput;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Writes the keys of a copy to a cluster that is in use. The log of an append-only file never reaches that cluster, only its result.
///
/// Thread: the caller's.
public final class CopyMerge {
    private final Load load;
    private final List<Input> inputs;

    /// @param files a dump file, an append-only file, or the directory of either
    public CopyMerge(
            Servers servers,
            Path files,
            LoadOptions options,
            Staging staging,
            Resources open,
            Progress progress)
            throws IOException {
        load = new Load(servers, options, staging, progress);
        Path source = onlyFileIn(files);
        try {
            Input input = new FileInput(source, open, progress);
            inputs =
                    List.of(
                            source.toString().endsWith(".rdb")
                                    ? input
                                    : staging.of(List.of(input)));
        } catch (BackupException e) {
            throw explained(e);
        }
    }

    /// {@return a directory for the files of a copy, which `open` deletes}
    public static Path temporaryDirectory(Path scratch, Resources open) throws IOException {
        Path directory = Files.createTempDirectory(scratch, "dunlin-copy");
        open.add(() -> {
            for (Path file : list(directory)) {
                Files.delete(file);
            }
            Files.delete(directory);
        });
        return directory;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static Path onlyFileIn(Path path) throws IOException {
        List<Path> files = Files.isDirectory(path) ? list(path) : List.of();
        return files.size() == 1 ? files.getFirst() : path;
    }

    private static BackupException explained(BackupException failure) {
        return failure.kind() != BackupException.Kind.DAMAGED
                ? failure
                : new BackupException(
                        failure.kind(),
                        String.valueOf(failure.getMessage()),
                        Advice.of(
                                "fetch the copy with --to DIRECTORY; for an AOF, run dunlin-node check-aof --fix on its manifest, then ",
                                clusterctl("set-aside merge --file DIRECTORY")));
    }

    /// {@return what was written, or would be in a dry run}
    public LoadCounts run(Approval approval) throws IOException {
        try {
            return load.run(inputs, approval);
        } catch (BackupException e) {
            throw explained(e);
        }
    }

    public CopyVerdict verdict(LoadCounts counts) {
        return load.verdict(counts);
    }

    public boolean hasBegun() {
        return load.state() != Load.State.UNCHANGED;
    }
}
