// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A history as JSON Lines: the header, then one object for each [Event].
///
/// ```
/// {"i":1042,"t":81234567,"p":7,"k":"ok","w":"counter","f":"add","key":"{a}3","v":"17","node":"n2","pos":88}
/// ```
///
/// Thread: a writer has one owner.
public final class HistoryFile implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final JsonGenerator json;

    /// Creates the file and writes its header.
    public HistoryFile(Path file, HistoryHeader header) throws IOException {
        json = MAPPER.createGenerator(Files.newOutputStream(file));
        json.setRootValueSeparator(null);
        json.writeObject(header);
        json.writeRaw('\n');
    }

    public void append(Event event) throws IOException {
        json.writeStartObject();
        json.writeNumberField("i", event.index());
        json.writeNumberField("t", event.timeNs());
        json.writeNumberField("p", event.process());
        json.writeStringField("k", event.kind().word());
        writeOptional("w", event.workload().isEmpty() ? null : event.workload());
        json.writeStringField("f", event.function());
        json.writeStringField("key", event.key());
        writeOptional("v", event.value());
        json.writeStringField("node", event.node());
        if (event.position() != Event.NO_ENTRY) {
            json.writeNumberField("pos", event.position());
        }
        writeOptional("d", event.detail());
        json.writeEndObject();
        json.writeRaw('\n');
    }

    /// Writes a history of these operations alone. Each gets a process of its own.
    public static void write(Path path, HistoryHeader header, List<Operation> operations)
            throws IOException {
        record End(Operation operation, long timeNs, boolean invokes) {}
        List<End> ends = new ArrayList<>();
        operations.forEach(each -> ends.add(new End(each, each.invokeNs(), true)));
        operations.forEach(each ->
                ends.add(new End(each, each.ok() ? each.completeNs() : each.invokeNs(), false)));
        // The sort is stable: at equal times invocations come first, so the operations count as
        // concurrent.
        ends.sort(Comparator.comparingLong(End::timeNs));
        try (var file = new HistoryFile(path, header)) {
            long index = 0;
            for (End end : ends) {
                Operation each = end.operation;
                file.append(
                        new Event(
                                index++,
                                end.timeNs,
                                (int) each.index(),
                                end.invokes ? Event.Kind.INVOKE : each.kind(),
                                each.workload(),
                                each.function(),
                                each.key(),
                                end.invokes ? each.argument() : each.result(),
                                each.node(),
                                Event.NO_ENTRY,
                                null));
            }
        }
    }

    public static History read(Path file) throws IOException {
        try (JsonParser in = MAPPER.createParser(Files.newInputStream(file))) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new JsonParseException(in, "a history begins with a header object");
            }
            var builder = new HistoryBuilder(in.readValueAs(HistoryHeader.class));
            Map<String, String> names = new HashMap<>();
            while (in.nextToken() != null) {
                builder.add(readEvent(in, names));
            }
            return builder.build();
        }
    }

    @Override
    public void close() throws IOException {
        json.close();
    }

    private void writeOptional(String name, @Nullable String value) throws IOException {
        if (value != null) {
            json.writeStringField(name, value);
        }
    }

    /// @param names makes equal keys and names share one string
    private static Event readEvent(JsonParser in, Map<String, String> names) throws IOException {
        long index = -1;
        long timeNs = -1;
        int process = Integer.MIN_VALUE;
        int position = Event.NO_ENTRY;
        Event.Kind kind = null;
        String workload = "";
        String function = "";
        String key = "";
        String node = "-";
        String value = null;
        String detail = null;
        for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
            in.nextToken();
            switch (field) {
                case "i" -> index = in.getLongValue();
                case "t" -> timeNs = in.getLongValue();
                case "p" -> process = in.getIntValue();
                case "pos" -> position = in.getIntValue();
                case "k" -> kind = kind(in.getText());
                case "w" -> workload = names.computeIfAbsent(in.getText(), text -> text);
                case "f" -> function = names.computeIfAbsent(in.getText(), text -> text);
                case "key" -> key = names.computeIfAbsent(in.getText(), text -> text);
                case "node" -> node = names.computeIfAbsent(in.getText(), text -> text);
                case "v" -> value = in.getValueAsString();
                case "d" -> detail = in.getValueAsString();
                default -> in.skipChildren();
            }
        }
        if (index < 0
                || timeNs < 0
                || process < Event.OBSERVER
                || kind == null
                || function.isEmpty()) {
            throw new JsonParseException(in, "an event needs valid fields i, t, p, k and f");
        }
        return new Event(
                index, timeNs, process, kind, workload, function, key, value, node, position,
                detail);
    }

    private static Event.@Nullable Kind kind(String word) {
        for (Event.Kind kind : Event.Kind.values()) {
            if (kind.word().equals(word)) {
                return kind;
            }
        }
        return null;
    }
}
