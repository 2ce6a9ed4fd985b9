// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.examples.payments.Example;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The processes that the script `payments` has started. The script has just checked that their pids are current.
record Parts(Path script, Path directory) {
    static final String DUNLIN = "dunlin";
    static final String KAFKA = "kafka";
    static final String SERVICE = "service";

    void requireRunning(List<String> parts) throws IOException {
        for (String part : parts) {
            victim(part);
        }
    }

    /// Sends SIGKILL to the part. Of Dunlin, that is the primary of slot 0.
    void kill(String part) throws IOException {
        if (!victim(part).destroyForcibly()) {
            throw new IOException("cannot kill " + part);
        }
    }

    private ProcessHandle victim(String part) throws IOException {
        return (part.equals(DUNLIN) ? primary() : process(part + ".pid"))
                .orElseThrow(() -> new IOException(part + " is not running; see " + directory));
    }

    /// Starts what is not running of the part, and waits until it answers.
    void start(String part) throws IOException, InterruptedException {
        Process start =
                new ProcessBuilder(script.toString(), "start", part)
                        .redirectErrorStream(true)
                        .start();
        List<String> output = start.inputReader().lines().toList();
        if (start.waitFor() != 0) {
            throw new IOException(String.join("\n", output));
        }
    }

    /// {@return the running processes of each part}
    Map<String, List<ProcessHandle>> processes() throws IOException {
        List<ProcessHandle> dunlin = new ArrayList<>();
        for (JsonNode node : dunlinProcesses()) {
            ProcessHandle.of(node.path("pid").asLong()).ifPresent(dunlin::add);
        }
        Map<String, List<ProcessHandle>> parts = new LinkedHashMap<>();
        parts.put(SERVICE, process(SERVICE + ".pid").stream().toList());
        parts.put(DUNLIN, dunlin);
        parts.put(
                "postgres",
                process("postgres.pid").stream()
                        .flatMap(server -> Stream.concat(Stream.of(server), server.children()))
                        .toList());
        parts.put(KAFKA, process(KAFKA + ".pid").stream().toList());
        parts.put("load", List.of(ProcessHandle.current()));
        return parts;
    }

    private Optional<ProcessHandle> primary() throws IOException {
        int port;
        try (var client =
                RedisClusterClient.create(RedisURI.create(Example.HOST, Example.DUNLIN_PORT))) {
            port = client.getPartitions().getPartitionBySlot(0).getUri().getPort();
        }
        for (JsonNode node : dunlinProcesses()) {
            if (node.path("port").asInt() == port) {
                return ProcessHandle.of(node.path("pid").asLong());
            }
        }
        return Optional.empty();
    }

    private JsonNode dunlinProcesses() throws IOException {
        return new ObjectMapper()
                .readTree(directory.resolve("dunlin/cluster.json").toFile())
                .path("processes");
    }

    private Optional<ProcessHandle> process(String pidFile) throws IOException {
        String pid = Files.readString(directory.resolve(pidFile)).strip();
        return pid.isEmpty() ? Optional.empty() : ProcessHandle.of(Long.parseLong(pid));
    }
}
