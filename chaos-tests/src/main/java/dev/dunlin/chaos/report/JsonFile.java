// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Writes reports for programs: indented JSON, one value in each file.
public final class JsonFile {
    private static final ObjectMapper MAPPER =
            new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private JsonFile() {}

    /// {@return a report that begins with the list of what could not run}
    public static ObjectNode report(List<String> notRun, long seed) {
        ObjectNode root = MAPPER.createObjectNode();
        root.put("seed", seed);
        ArrayNode missing = root.putArray("notRun");
        notRun.forEach(missing::add);
        return root;
    }

    public static ArrayNode list() {
        return MAPPER.createArrayNode();
    }

    public static void write(Path file, JsonNode content) throws IOException {
        Files.writeString(file, MAPPER.writeValueAsString(content) + "\n");
    }
}
