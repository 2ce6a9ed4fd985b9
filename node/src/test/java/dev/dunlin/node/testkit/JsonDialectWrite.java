// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A recorded JSON write that leaves another document in Redis 8.8 than in Dunlin 1.1.0.
public record JsonDialectWrite(
        String before, String command, String inRedis, String inEarlierRelease) {
    public static final Path DIRECTORY = Path.of("src/test/resources/json-dialects");

    public static List<JsonDialectWrite> all() throws IOException {
        return Files.readAllLines(DIRECTORY.resolve("writes.txt")).stream()
                .skip(1)
                .map(line -> line.split("\t", -1))
                .map(fields -> new JsonDialectWrite(fields[0], fields[1], fields[2], fields[3]))
                .toList();
    }

    public String key() {
        return command.split(" ", -1)[1];
    }

    /// {@return the command that creates the document, and the write}
    public List<String> commands() {
        return List.of("JSON.SET " + key() + " $ " + before, command);
    }
}
