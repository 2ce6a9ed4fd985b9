// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.context;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.PrivateDirectory;
import dev.dunlin.base.file.SmallFile;
import dev.dunlin.base.text.PlainText;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directory with one file for each context. All methods throw [CliException] if they fail.
public final class ContextStore {
    /// Without dots, so that backups of editors and temporary files are no contexts.
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

    private final Path home;
    private final Path directory;

    public ContextStore(Environment environment) {
        home = environment.userHome();
        directory = environment.contextDirectory();
    }

    public Path file(String name) {
        if (!NAME.matcher(name).matches()) {
            throw CliException.usage(
                    "a context's name has 1 to 63 ASCII letters, digits, hyphens and underscores, beginning with a letter or digit",
                    clusterctl("context list"));
        }
        return directory.resolve(name);
    }

    public List<String> names() {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(NAME.asMatchPredicate())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw failed("read", directory, e);
        }
    }

    public Context load(String name) {
        Path file = existing(name);
        List<String> lines = List.of();
        try {
            lines = SmallFile.lines(file);
            return Context.parse(
                    name,
                    lines,
                    path ->
                            (path.startsWith("~/")
                                            ? home.resolve(path.substring(2))
                                            : directory.resolve(path))
                                    .toString());
        } catch (IOException | IllegalArgumentException e) {
            throw CliException.usage(
                    "cannot use the context in "
                            + file
                            + ": "
                            + (e instanceof InvalidPathException
                                    ? "a path is invalid"
                                    : e.getMessage())
                            + PlainText.invisibleIn(String.join("\n", lines)),
                    Advice.of(
                            "correct the file (docs/operate/contexts.md lists its settings), or ",
                            clusterctl("context delete", name)));
        }
    }

    public void save(Context context) {
        Path file = file(context.name());
        try {
            PrivateDirectory.create(directory);
            AtomicFile.rewrite(
                    file, context.text().getBytes(StandardCharsets.UTF_8), AtomicFile.PRIVATE);
        } catch (IOException e) {
            throw failed("write", file, e);
        }
    }

    public void delete(String name) {
        try {
            Files.delete(existing(name));
        } catch (IOException e) {
            throw failed("delete", file(name), e);
        }
    }

    private Path existing(String name) {
        if (Files.notExists(file(name))) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "there is no context " + name + " in " + directory,
                    "nothing was changed",
                    clusterctl("context list"));
        }
        return file(name);
    }

    private static CliException failed(String action, Path path, IOException cause) {
        return new CliException(
                ExitCode.FAILED,
                "cannot " + action + " " + path + ": " + cause,
                "nothing was changed",
                "check its permissions, or set XDG_CONFIG_HOME to another directory");
    }
}
