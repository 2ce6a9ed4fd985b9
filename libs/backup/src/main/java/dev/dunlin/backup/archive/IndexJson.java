// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Objects;

/// The stored form of an [ArchiveIndex]: the components of its records, by their names. A new one needs a default here, as `checks` has,
/// because stored indexes lack it. Any other change needs a new `format`.
///
/// Pure.
final class IndexJson {
    private static final int FORMAT = 1;
    private static final ObjectMapper JSON =
            JsonMapper.builder()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
                    .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
                    .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                    .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
                    .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .build();

    private IndexJson() {}

    static byte[] encode(ArchiveIndex index) throws IOException {
        ObjectNode root = JSON.createObjectNode().put("format", FORMAT);
        root.setAll(JSON.<ObjectNode>valueToTree(index));
        if (index.checks().equals(CheckState.NONE)) {
            root.remove("checks");
        }
        return JSON.writeValueAsBytes(root);
    }

    /// @throws IllegalArgumentException if a field is missing or invalid
    static ArchiveIndex decode(byte[] bytes) throws IOException {
        JsonNode tree = JSON.readTree(bytes);
        if (!(tree instanceof ObjectNode root) || !root.path("format").isIntegralNumber()) {
            throw new IllegalArgumentException("its index has no valid format");
        }
        if (root.path("format").asLong() != FORMAT) {
            throw new Segment.UnknownFormatException();
        }
        root.putIfAbsent("checks", JSON.valueToTree(CheckState.NONE));
        try {
            return JSON.treeToValue(root, ArchiveIndex.class);
        } catch (JsonMappingException e) {
            String field = e.getPath().isEmpty() ? null : e.getPath().getFirst().getFieldName();
            throw new IllegalArgumentException(
                    "its index has no valid " + Objects.toString(field, "content"), e);
        }
    }
}
