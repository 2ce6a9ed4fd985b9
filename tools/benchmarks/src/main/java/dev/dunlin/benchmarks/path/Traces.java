// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.path;

import static java.util.Objects.requireNonNull;

import dev.dunlin.benchmarks.server.Directories;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// A temporary directory with the jar of [TraceAgent], and with the turns that it records.
final class Traces implements AutoCloseable {
    private final Path directory;
    private final Path jar;

    Traces() throws IOException {
        directory = Files.createTempDirectory("dunlin-bench-");
        jar = directory.resolve("agent.jar");
        var manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", TraceAgent.class.getName());
        String entry = TraceAgent.class.getName().replace('.', '/') + ".class";
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                var in = requireNonNull(TraceAgent.class.getResourceAsStream("/" + entry))) {
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
        }
    }

    /// {@return a launcher of Dunlin with the agent} The warm-up is off, because it has nodes of its own.
    ServerSpec traced(ServerSpec spec) {
        String options = "-XX:TieredStopAtLevel=1 -javaagent:" + jar + "=" + directory;
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "DUNLIN_NO_CACHE=1",
                                "DUNLIN_WARM_UP_MS=0",
                                "DUNLIN_JAVA_OPTS=" + options));
        command.addAll(spec.command());
        return new ServerSpec(spec.name(), command);
    }

    /// {@return the turns that a node has recorded so far, without one that it is still writing}
    List<String> turns(ServerProcess node) throws IOException {
        String text = Files.readString(directory.resolve(Long.toString(node.pid())));
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    @Override
    public void close() throws IOException {
        Directories.delete(directory);
    }
}
