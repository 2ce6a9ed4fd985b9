// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A namespace that a trial or a target creates and removes, with at most one release of the chart in it. Uses kubectl and helm.
public final class Namespace implements AutoCloseable {
    /// Enough for commands that do not wait for the cluster to change.
    public static final Duration SHORT = Duration.ofSeconds(60);

    private static final Duration REMOVAL = Duration.ofMinutes(3);
    private static final JsonMapper MAPPER = new JsonMapper();

    private final String name;
    private final String release;

    private Namespace(String name, String release) {
        this.name = name;
        this.release = release;
    }

    /// Creates the namespace. Fails when it exists already, because it then belongs to somebody else.
    public static Namespace create(String name, String release) {
        run("kubectl", "create", "namespace", name);
        return new Namespace(name, release);
    }

    /// {@return a namespace that an earlier run has created and kept}
    public static Namespace existing(String name, String release) {
        run("kubectl", "get", "namespace", name);
        return new Namespace(name, release);
    }

    /// Runs a command that must succeed within [#SHORT], and returns its output.
    public static String run(String... command) {
        return Shell.run(SHORT, Map.of(), List.of(command));
    }

    public String name() {
        return name;
    }

    /// Installs or upgrades the chart, depending on `verb`.
    public void helm(String verb, String chart, List<String> options) {
        List<String> words =
                new ArrayList<>(List.of("helm", verb, release, chart, "--namespace", name));
        words.addAll(options);
        Shell.run(SHORT, Map.of(), words);
    }

    /// {@return all values of the release, the chart's own included}
    public JsonNode values() {
        return json(
                run("helm", "get", "values", release, "--all", "--namespace", name, "-o", "json"));
    }

    /// Runs kubectl in this namespace; it must succeed.
    public String kubectl(String... arguments) {
        return Shell.run(SHORT, Map.of(), command(arguments));
    }

    /// Creates the objects of a manifest.
    public void create(String manifest) {
        Shell.runWithInput(manifest, command("create", "-f", "-").toArray(String[]::new));
    }

    /// Runs kubectl in this namespace; empty when it fails.
    public Optional<String> tryKubectl(String... arguments) {
        var result = Shell.attempt(SHORT, Map.of(), command(arguments));
        return Optional.of(result.output()).filter(_ -> result.succeeded());
    }

    /// {@return the command that runs kubectl in this namespace}
    public List<String> command(String... arguments) {
        List<String> words = new ArrayList<>(List.of("kubectl", "--namespace", name));
        words.addAll(List.of(arguments));
        return words;
    }

    /// {@return a selector of the release's objects, or of one component of it}
    public String selector(String component) {
        String all = "app.kubernetes.io/instance=" + release;
        return component.isEmpty() ? all : all + ",app.kubernetes.io/component=" + component;
    }

    public static JsonNode json(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw new HarnessException("not JSON: " + text, e);
        }
    }

    /// Removes the namespace with all that is in it, volumes included.
    @Override
    public void close() {
        Shell.run(
                REMOVAL,
                Map.of(),
                List.of("kubectl", "delete", "namespace", name, "--ignore-not-found"));
    }
}
