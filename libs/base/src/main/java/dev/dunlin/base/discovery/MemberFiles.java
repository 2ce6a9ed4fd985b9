// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members and the identity of a cluster, kept in a directory. Release 1.3.0 reads and writes the same files.
///
/// `nodes` has one address a line, and `cluster` a JSON object with `id` and `name`. Each is replaced as a whole.
///
/// Thread: any.
public record MemberFiles(Path directory) {
    private static final int NODES_MAX = 10_000;

    /// Far more than the longest identity.
    private static final int IDENTITY_BYTES_MAX = 4096;

    public List<HostPort> addresses() throws IOException {
        Path file = directory.resolve("nodes");
        if (!Files.exists(file)) {
            return List.of();
        }
        return text(file, NODES_MAX * 300)
                .lines()
                .limit(NODES_MAX)
                .flatMap(line -> Stream.ofNullable(HostPort.parse(line)))
                .toList();
    }

    public void saveAddresses(List<HostPort> addresses) throws IOException {
        save(
                "nodes",
                addresses.stream()
                        .limit(NODES_MAX)
                        .map(address -> address + "\n")
                        .collect(Collectors.joining()));
    }

    /// {@return empty if there is none, or the file is damaged}
    public Optional<ClusterIdentity> identity() throws IOException {
        Path file = directory.resolve("cluster");
        String text = Files.exists(file) ? text(file, IDENTITY_BYTES_MAX) : "";
        return ClusterIdentity.parse(field(text, "id"), field(text, "name"));
    }

    /// Neither an id nor a name needs escaping.
    public void saveIdentity(ClusterIdentity identity) throws IOException {
        save("cluster", "{\"id\":\"" + identity.id() + "\",\"name\":\"" + identity.name() + "\"}");
    }

    public void deleteIdentity() throws IOException {
        Files.deleteIfExists(directory.resolve("cluster"));
    }

    private static String field(String json, String name) {
        Matcher field = Pattern.compile("\"" + name + "\"\\s*:\\s*\"([^\"]*)\"").matcher(json);
        return field.find() ? field.group(1) : "";
    }

    private static String text(Path file, int bytesMax) throws IOException {
        try (var input = Files.newInputStream(file)) {
            return new String(input.readNBytes(bytesMax), UTF_8);
        }
    }

    private void save(String name, String text) throws IOException {
        PrivateDirectory.create(directory);
        // The temporary file is named after the process, so its threads must take turns.
        synchronized (MemberFiles.class) {
            AtomicFile.replace(directory.resolve(name), text.getBytes(UTF_8));
        }
    }
}
