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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The processes that the script `payments` has started. The script has just checked that their pids are current.
record Parts(Path script, Path directory) {
    static final String DUNLIN = "dunlin";
    static final String REDIS = "redis";
    static final String KAFKA = "kafka";
    static final String SERVICE = "service";

    private static final int REDIS_NODES = 6;

    static Parts ofScript() {
        return new Parts(
                Path.of(System.getProperty("payments.script")),
                Path.of(System.getProperty("payments.dir")));
    }

    /// {@return the part that the service keeps its keys in}
    String store() {
        return Files.isDirectory(directory.resolve(REDIS)) ? REDIS : DUNLIN;
    }

    void requireRunning(List<String> parts) throws IOException {
        for (String part : parts) {
            victim(part);
        }
    }

    /// Sends SIGKILL to the part. Of the store, that is the primary of slot 0.
    void kill(String part) throws IOException {
        if (!victim(part).destroyForcibly()) {
            throw new IOException("cannot kill " + part);
        }
    }

    private ProcessHandle victim(String part) throws IOException {
        return (part.equals(store()) ? primary() : process(part + ".pid"))
                .orElseThrow(() -> new IOException(part + " is not running; see " + directory));
    }

    /// Starts what is not running of the part, and waits until it answers.
    void start(String part) throws IOException, InterruptedException {
        runScript("start", part);
    }

    /// Replaces the store with new nodes, and restarts the service.
    ///
    /// @param redis the program, or nothing for Dunlin
    void renew(String redis) throws IOException, InterruptedException {
        runScript("renew", redis);
    }

    private void runScript(String command, String argument)
            throws IOException, InterruptedException {
        Process start =
                new ProcessBuilder(script.toString(), command, argument)
                        .redirectErrorStream(true)
                        .start();
        List<String> output = start.inputReader().lines().toList();
        if (start.waitFor() != 0) {
            throw new IOException(String.join("\n", output));
        }
    }

    /// {@return the running processes of each part}
    Map<String, List<ProcessHandle>> processes() throws IOException {
        Map<String, List<ProcessHandle>> parts = new LinkedHashMap<>();
        parts.put(SERVICE, process(SERVICE + ".pid").stream().toList());
        parts.put(store(), List.copyOf(nodes().values()));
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
        return Optional.ofNullable(nodes().get(port));
    }

    /// {@return the running processes of the store, by port}
    private Map<Integer, ProcessHandle> nodes() throws IOException {
        Map<Integer, ProcessHandle> nodes = new LinkedHashMap<>();
        if (store().equals(REDIS)) {
            for (int index = 0; index < REDIS_NODES; index++) {
                int port = Example.DUNLIN_PORT + index;
                process("redis/" + port + ".pid").ifPresent(node -> nodes.put(port, node));
            }
        } else {
            for (JsonNode node : dunlinProcesses()) {
                ProcessHandle.of(node.path("pid").asLong())
                        .ifPresent(process -> nodes.put(node.path("port").asInt(), process));
            }
        }
        return nodes;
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
