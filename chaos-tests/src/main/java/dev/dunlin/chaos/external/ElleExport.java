// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.external;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SequenceWriter;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Writes the list-append workload in the JSON format of elle-cli: `elle-cli --model list-append elle-list-append.json`.
///
/// Other workloads are not exported. The other models of elle-cli judge a single key, or lack operations that the workloads use.
public final class ElleExport {
    private static final String WORKLOAD = "list-append";
    private static final ObjectMapper JSON = new ObjectMapper();

    /// An open transaction, with its process number in the export.
    private record Call(int process, String key, String steps) {}

    private final Map<String, Integer> listNumbers = new HashMap<>();
    private final Map<Long, Call> calls = new HashMap<>();
    private final Map<Long, Integer> processNumbers = new HashMap<>();
    private int processes;
    private long events;

    private ElleExport() {}

    /// Writes the export into `folder`.
    ///
    /// @return the files written; none if the history has no list-append operation
    public static List<Path> write(Path checkedFile, Path folder) {
        Path file = folder.resolve("elle-" + WORKLOAD + ".json");
        var export = new ElleExport();
        try {
            Files.createDirectories(folder);
            try (MappingIterator<JsonNode> lines =
                            JSON.readerFor(JsonNode.class).readValues(checkedFile.toFile());
                    SequenceWriter out = JSON.writer().writeValuesAsArray(file.toFile())) {
                while (lines.hasNextValue()) {
                    JsonNode event = lines.nextValue();
                    if (export.includes(event)) {
                        out.write(export.convert(event));
                    }
                }
            }
            if (export.events == 0) {
                Files.delete(file);
                return List.of();
            }
            return List.of(file);
        } catch (IOException e) {
            throw new HarnessException(
                    "cannot export " + checkedFile + " to " + file + ": " + e.getMessage(), e);
        }
    }

    private boolean includes(JsonNode event) {
        return event.path("k").asText().equals("invoke")
                ? event.path("w").asText().equals(WORKLOAD) && event.path("p").asLong() >= 0
                : calls.containsKey(event.path("p").asLong());
    }

    private ObjectNode convert(JsonNode event) {
        long client = event.path("p").asLong();
        String kind = event.path("k").asText();
        String value = event.path("v").asText("");
        Call call = calls.remove(client);
        if (call == null) {
            call =
                    new Call(
                            processNumbers.computeIfAbsent(client, _ -> processes++),
                            event.path("key").asText(),
                            value);
            calls.put(client, call);
        } else if (kind.equals("info")) {
            // Elle expects that a process ends with an unknown outcome.
            processNumbers.remove(client);
        }
        ObjectNode operation =
                JSON.createObjectNode()
                        .put("index", events++)
                        .put("time", event.path("t").asLong())
                        .put("process", call.process())
                        .put("type", kind)
                        .put("f", "txn");
        ArrayNode transaction = operation.putArray("value");
        String[] steps = call.steps().split(" ", -1);
        String[] results = value.split("\\|", -1);
        for (int i = 0; i < steps.length; i++) {
            int list =
                    listNumbers.computeIfAbsent(
                            call.key() + " " + steps[i].charAt(1), _ -> listNumbers.size());
            ArrayNode step = transaction.addArray();
            if (steps[i].startsWith("a")) {
                addElement(step.add("append").add(list), steps[i].substring(3));
            } else if (kind.equals("ok") && i < results.length) {
                ArrayNode elements = step.add("r").add(list).addArray();
                for (String element :
                        results[i].isEmpty() ? new String[0] : results[i].split(",", -1)) {
                    addElement(elements, element);
                }
            } else {
                step.add("r").add(list).addNull();
            }
        }
        return operation;
    }

    /// A faulty server can return an element that is not an integer. It stays a string.
    private static void addElement(ArrayNode array, String element) {
        try {
            array.add(Long.parseLong(element));
        } catch (NumberFormatException e) {
            array.add(element);
        }
    }
}
