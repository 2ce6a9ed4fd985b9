// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.dunlin.testkit.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// A client library of another language, in a script that goes through the [FailoverStory] by itself. It prints `writing`, is
/// told `finish`, and prints its report as JSON. This class also checks whether what the script needs is installed.
final class ScriptClient {
    private static final Path SOURCES = Path.of("src", "test", "clients");
    private static final Path INSTALLED = Path.of("target", "clients");

    private ScriptClient() {}

    /// {@return whether Python can import a module}
    static boolean hasModule(String python, String module) throws Exception {
        return Files.isExecutable(Path.of(python))
                && Programs.result("", python, "-c", "import " + module).status() == 0;
    }

    static Path source(String client, String file) {
        return SOURCES.resolve(client).resolve(file);
    }

    /// Copies a package's files to `target` and lets npm install its dependencies, unless that was done before.
    ///
    /// @return the script, next to everything that it requires
    static Path npmInstall(String client, String script) throws Exception {
        Path folder = Files.createDirectories(INSTALLED.resolve(client));
        Path manifest = folder.resolve("package.json");
        boolean done =
                Files.isDirectory(folder.resolve("node_modules").resolve(client))
                        && Files.exists(manifest)
                        && Files.mismatch(manifest, source(client, "package.json")) < 0;
        for (String file : List.of("package.json", script)) {
            Files.copy(
                    source(client, file),
                    folder.resolve(file),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        if (!done) {
            var npm =
                    Programs.builder(
                            "npm", "install", "--no-package-lock", "--no-audit", "--no-fund");
            Programs.succeed(npm.directory(folder.toFile()), "");
        }
        return folder.resolve(script);
    }

    /// Starts the story of a script.
    ///
    /// @param command   prepares what the script needs, and returns the interpreter with its arguments, including the script
    /// @param arguments arguments of the script
    /// @param errors    file for its error output
    static FailoverStory start(
            String name, Callable<List<String>> command, List<String> arguments, Path errors) {
        return FailoverStory.start(
                name,
                story -> {
                    List<String> words = new ArrayList<>(command.call());
                    words.addAll(arguments);
                    Process process =
                            Programs.builder(words).redirectError(errors.toFile()).start();
                    try {
                        return play(story, process, errors);
                    } finally {
                        process.destroyForcibly();
                    }
                });
    }

    private static ClientReport play(FailoverStory story, Process process, Path errors)
            throws Exception {
        try (BufferedReader lines = process.inputReader(UTF_8);
                var orders = process.outputWriter(UTF_8)) {
            expect("writing", lines.readLine(), errors);
            story.nowWriting();
            story.awaitTakeover();
            orders.write("finish\n");
            orders.flush();
            String json = lines.readLine();
            if (json == null) {
                throw new IOException("no report: " + Files.readString(errors));
            }
            return new JsonMapper().readValue(json, ClientReport.class);
        }
    }

    private static void expect(String word, @Nullable String line, Path errors) throws IOException {
        if (!word.equals(line)) {
            throw new IOException("not '" + word + "': " + line + ' ' + Files.readString(errors));
        }
    }
}
