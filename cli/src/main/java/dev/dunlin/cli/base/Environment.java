// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where this run of clusterctl takes place.
///
/// @param workingDirectory where the user is
/// @param home the root of the checkout or package, where the launchers are
/// @param variables environment variables
public record Environment(Path workingDirectory, Path home, Map<String, String> variables) {
    /// Below the root of the user's project.
    private static final Path CLUSTER_DIRECTORY = Path.of(".dunlin", "cluster");

    private static final String STATE = ".local/state";

    /// Copies the map.
    public Environment {
        variables = Map.copyOf(variables);
    }

    /// {@return the environment of this process}
    public static Environment system() {
        Path cwd = Path.of("").toAbsolutePath();
        return new Environment(
                cwd, Path.of(System.getProperty("dunlin.home", cwd.toString())), System.getenv());
    }

    /// {@return the same without the variables whose names match}
    public Environment without(String regex) {
        var kept = new HashMap<>(variables);
        kept.keySet().removeIf(Pattern.compile(regex).asMatchPredicate());
        return new Environment(workingDirectory, home, kept);
    }

    /// {@return the variable, or an empty string}
    public String variable(String name) {
        return variables.getOrDefault(name, "");
    }

    /// {@return the file that an option names, else the one that the variable names, else null}
    public @Nullable Path file(@Nullable Path option, String variable) {
        if (option != null) {
            return workingDirectory.resolve(option);
        }
        return variable(variable).isEmpty() ? null : workingDirectory.resolve(variable(variable));
    }

    /// {@return the directory of the local cluster, whether it exists or not}
    ///
    /// `DUNLIN_DIR` when set; else `.dunlin/cluster` in the nearest directory upwards that has one,
    /// but not beyond the root of the project that the user is in (where `.git` is, or this
    /// clusterctl); else below that root; else here.
    public Path clusterDirectory() {
        if (!variable("DUNLIN_DIR").isEmpty()) {
            return workingDirectory.resolve(variable("DUNLIN_DIR")).normalize();
        }
        for (Path at = workingDirectory; at != null; at = at.getParent()) {
            // What is further up belongs to somebody else, who may be using it.
            if (Files.isDirectory(at.resolve(CLUSTER_DIRECTORY))
                    || Files.exists(at.resolve(".git"))
                    || at.equals(home)) {
                return at.resolve(CLUSTER_DIRECTORY);
            }
        }
        return workingDirectory.resolve(CLUSTER_DIRECTORY);
    }

    /// {@return where an in-process control plane keeps the journal of the cluster that `seed`
    /// belongs to} A journal under the home of the account is moved there first.
    public Path seedDirectory(String seed) {
        Path name = Path.of("dunlin", "seed-" + seed.replaceAll("[^A-Za-z0-9.-]", "_"));
        return JournalMove.once(
                xdgDirectory("XDG_STATE_HOME", accountHome(), STATE).resolve(name),
                xdgDirectory("XDG_STATE_HOME", userHome(), STATE).resolve(name));
    }

    /// {@return where the members of the cluster with this id are remembered}
    public Path memberDirectory(String clusterId) {
        return xdgDirectory("XDG_STATE_HOME", userHome(), STATE)
                .resolve("dunlin", "cluster-" + clusterId);
    }

    public Path contextDirectory() {
        return xdgDirectory("XDG_CONFIG_HOME", userHome(), ".config").resolve("dunlin", "contexts");
    }

    /// The specification says to ignore a relative path, which would mean another directory wherever the user is.
    private Path xdgDirectory(String variable, Path userHome, String otherwise) {
        Path chosen = Path.of(variable(variable));
        return chosen.isAbsolute() ? chosen : userHome.resolve(otherwise);
    }

    /// {@return `HOME`, or else the home of the account}
    public Path userHome() {
        return Objects.requireNonNullElse(file(null, "HOME"), accountHome());
    }

    private static Path accountHome() {
        return Path.of(System.getProperty("user.home", "."));
    }

    /// {@return the directory for temporary files}
    public Path scratch() {
        return Objects.requireNonNullElse(
                file(null, "TMPDIR"), Path.of(System.getProperty("java.io.tmpdir", "/tmp")));
    }
}
