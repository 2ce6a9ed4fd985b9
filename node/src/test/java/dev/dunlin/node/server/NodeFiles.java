// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reads the append-only file and the audit log in the directory of a node.
public final class NodeFiles {
    public static final String AUDIT_LOG = "audit.log";
    private static final ObjectMapper JSON = new ObjectMapper();

    private NodeFiles() {}

    /// {@return the text of all incremental files of a node}
    public static String increments(Path home) throws IOException {
        // Only this folder: a rewrite removes its own files beside it while it ends.
        try (var files = Files.list(home.resolve("appendonlydir"))) {
            var all = new StringBuilder();
            for (Path file : files.filter(path -> path.toString().endsWith(".incr.aof")).toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
            return all.toString();
        }
    }

    public static String manifestWithoutChecksums(Path home) throws Exception {
        return Files.readString(home.resolve("appendonlydir/appendonly.aof.manifest"))
                .replaceAll("^# checksum \\w{8}\n| bytes \\d+ crc32c \\w{8}", "");
    }

    /// {@return these fields of each record, as far as it has them}
    public static List<String> records(Path home, String... fields) throws IOException {
        List<String> records = new ArrayList<>();
        for (String line : Files.readAllLines(home.resolve(AUDIT_LOG))) {
            JsonNode record = JSON.readTree(line);
            records.add(
                    Stream.of(fields)
                            .filter(record::has)
                            .map(record::get)
                            .map(value -> value.isArray() ? value.toString() : value.asText())
                            .collect(joining(" ")));
        }
        return records;
    }
}
