// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.scale.data.Connections;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.formats.resp.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the Helm chart gives a node.
///
/// @param directives the lines of its redis.conf
/// @param javaOptions the options of its JVM, beyond those of the image
public record PodSettings(long limitBytes, List<String> directives, List<String> javaOptions) {
    /// Runs `helm template`, which asks no Kubernetes.
    public static PodSettings render(
            String helm, Path checkout, long limitBytes, boolean lossless, List<String> moreValues)
            throws IOException, InterruptedException {
        String memory = (limitBytes >> 20) + "Mi";
        String values =
                "auth.enabled=false,resources.limits.memory=%s,resources.requests.memory=%s,cluster.durability=%s"
                        .formatted(memory, memory, lossless ? "lossless" : "async");
        String chart = checkout.resolve("deploy/helm/dunlin").toString();
        return parse(
                limitBytes,
                Program.run(
                        "env",
                        "KUBECONFIG=/dev/null",
                        helm,
                        "template",
                        "scale",
                        chart,
                        "--kube-version=1.31.0",
                        // The chart asks for these, but none changes what a node is given.
                        "--set=topology.hostAntiAffinity=balanced,persistence.size=8Gi",
                        "--set="
                                + values
                                + moreValues.stream()
                                        .map(value -> "," + value)
                                        .collect(Collectors.joining()),
                        "--show-only=templates/configmap.yaml",
                        "--show-only=templates/shards.yaml"));
    }

    static PodSettings parse(long limitBytes, String yaml) throws IOException {
        List<String> directives =
                linesBelow("redis.conf: |", yaml).filter(line -> !line.startsWith("#")).toList();
        List<String> options =
                linesBelow("command:", yaml)
                        .map(line -> line.replaceAll("^- |\"", ""))
                        .filter(word -> word.startsWith("-"))
                        .toList();
        if (directives.stream().noneMatch(line -> line.startsWith("maxmemory "))
                || options.stream().noneMatch(option -> option.startsWith("-Xmx"))) {
            throw new IOException("the chart has rendered no node with maxmemory and -Xmx");
        }
        return new PodSettings(limitBytes, directives, options);
    }

    /// {@return the same with these lines of redis.conf in place of the chart's}
    public PodSettings with(List<String> overrides) {
        List<String> lines = new ArrayList<>(directives);
        for (String override : overrides) {
            lines.removeIf(line -> line.startsWith(override.split(" ", 2)[0] + " "));
            lines.add(override);
        }
        return new PodSettings(limitBytes, lines, javaOptions);
    }

    /// {@return `maxmemory`, which the chart gives in bytes}
    public long maxmemoryBytes() {
        return directives.stream()
                .filter(line -> line.startsWith("maxmemory "))
                .mapToLong(line -> Long.parseLong(line.split(" ", 2)[1]))
                .findFirst()
                .orElseThrow();
    }

    /// {@return the same without the directives that this redis-server does not know}
    public PodSettings knownTo(String redis) throws IOException, InterruptedException {
        List<String> known = new ArrayList<>();
        try (var server =
                        ServerProcess.start(
                                new ServerSpec("redis", List.of(redis)), Pinning.none());
                var client = Connections.open(server.port())) {
            for (String line : directives) {
                if (client.call("CONFIG", "GET", line.split(" ", 2)[0])
                                instanceof Reply.Array(var found)
                        && !found.isEmpty()) {
                    known.add(line);
                }
            }
        }
        return new PodSettings(limitBytes, known, List.of());
    }

    private static Stream<String> linesBelow(String key, String yaml) {
        Matcher block =
                Pattern.compile("(?m)^( *)" + Pattern.quote(key) + "\n((?:\\1 .*\n|\n)*)")
                        .matcher(yaml);
        return block.find()
                ? block.group(2).lines().map(String::strip).filter(line -> !line.isEmpty())
                : Stream.empty();
    }
}
