// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.known;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.function.Function;

/// How plans and journal records are written: as one line of JSON, with ids, addresses and slot
/// sets in their usual text form.
public final class JournalCodec {
    private static final ObjectMapper MAPPER = mapper();

    private JournalCodec() {}

    private static ObjectMapper mapper() {
        var module = new SimpleModule();
        text(module, NodeId.class, NodeId::value, NodeId::new);
        text(module, HostPort.class, HostPort::toString, JournalCodec::hostPort);
        text(module, SlotSet.class, SlotSet::toString, SlotSet::parse);
        return JsonMapper.builder()
                .addModule(module)
                .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    private static <T> void text(
            SimpleModule module,
            Class<T> type,
            Function<T, String> write,
            Function<String, T> read) {
        module.addSerializer(
                type,
                new JsonSerializer<>() {
                    @Override
                    public void serialize(
                            T value, JsonGenerator generator, SerializerProvider provider)
                            throws IOException {
                        generator.writeString(write.apply(value));
                    }
                });
        module.addDeserializer(
                type,
                new JsonDeserializer<>() {
                    @Override
                    public T deserialize(JsonParser parser, DeserializationContext context)
                            throws IOException {
                        try {
                            return read.apply(parser.getValueAsString(""));
                        } catch (IllegalArgumentException e) {
                            throw new IOException("not a " + type.getSimpleName(), e);
                        }
                    }
                });
    }

    private static HostPort hostPort(String text) {
        HostPort address = HostPort.parse(text);
        if (address == null) {
            throw new IllegalArgumentException("not HOST:PORT: " + text);
        }
        return address;
    }

    /// {@return the value as one line of JSON}
    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("every journal record can be written", e);
        }
    }

    /// {@return the value that [#write] wrote}
    ///
    /// Throws [IOException] when the text is not such a value.
    public static <T> T read(String json, Class<T> type) throws IOException {
        return MAPPER.readValue(json, type);
    }
}
