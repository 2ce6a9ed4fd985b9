// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import dev.dunlin.testkit.Programs;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Runs a container of the chart as a process on this machine, with the image's jars, options and Java modules.
///
/// Everything is as the chart says, except for paths, which are in a folder of the test, and for addresses. Each
/// pod listens on its own address in 127.0.0.0/8, and a hosts file has the names that Kubernetes would resolve.
final class PodProcess implements AutoCloseable {
    private static final Path IMAGE = Path.of("target/image").toAbsolutePath();
    private static final int OUTPUT_LINES = 25;

    private final String name;
    private final String address;
    private final Path output;
    private final Process process;

    /// Starts the process.
    ///
    /// @param files the content of its volumes, by the path in the container
    /// @param hosts in the form of /etc/hosts
    PodProcess(
            String name,
            String address,
            Container container,
            Map<String, String> files,
            Path kubeconfig,
            Path hosts,
            Path folder)
            throws IOException {
        this.name = name;
        this.address = address;
        this.output = folder.resolve("output");
        Path data = Files.createDirectories(folder.resolve("data"));
        for (var file : files.entrySet()) {
            Path path = Path.of(folder + file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(
                    path,
                    file.getValue()
                            .replace("dir /data", "dir " + data)
                            .replace("bind * -::*", "bind " + address));
        }
        Path options = folder.resolve("java.options");
        Files.writeString(
                options,
                Files.readString(Path.of("../bin/lib/node.options"))
                        + Files.readString(Path.of("docker/java.options"))
                                .replace("/opt/dunlin", IMAGE.toString()));

        List<String> command = new ArrayList<>();
        command.add(Programs.JAVA);
        // The image's Java has only these modules.
        command.add("--limit-modules");
        command.add(String.join(",", Files.readAllLines(Path.of("docker/java.modules"))));
        command.add("-Djdk.net.hosts.file=" + hosts);
        // It lives for seconds, so the optimising compiler would only take CPU time from the other
        // pods.
        command.add("-XX:TieredStopAtLevel=1");
        for (String word : container.getCommand().subList(1, container.getCommand().size())) {
            command.add(word.replace("@/opt/dunlin/java.options", "@" + options));
        }
        for (String word : container.getArgs()) {
            command.add(
                    word.replace("$(POD_NAME)", name)
                            .replace("$(POD_ZONE)/$(POD_MACHINE)", "/" + name)
                            .replace("0.0.0.0:", address + ":")
                            .replace("/etc/", folder + "/etc/")
                            .replaceFirst("^/data$", data.toString()));
        }
        var builder = Programs.builder(command).directory(data.toFile());
        // In a pod, the token of its service account takes the place of this file.
        builder.environment().put("KUBECONFIG", kubeconfig.toString());
        container.getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .forEach(variable ->
                        builder.environment()
                                .put(
                                        variable.getName(),
                                        variable.getValue().replace("/etc/", folder + "/etc/")));
        process = Programs.start(builder, output);
    }

    String address() {
        return address;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// {@return the exit code}
    int awaitEnd(int seconds) throws InterruptedException, IOException {
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            throw new AssertionError("does not end within " + seconds + " s\n" + output());
        }
        return process.exitValue();
    }

    /// Ends the process in the way Kubernetes ends a pod.
    void terminate() {
        process.destroy();
    }

    String log() throws IOException {
        return Files.readString(output);
    }

    /// {@return the end of what it wrote}
    String output() throws IOException {
        List<String> lines = Files.readAllLines(output);
        return "--- "
                + name
                + "\n"
                + String.join(
                        "\n",
                        lines.subList(Math.max(0, lines.size() - OUTPUT_LINES), lines.size()));
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
