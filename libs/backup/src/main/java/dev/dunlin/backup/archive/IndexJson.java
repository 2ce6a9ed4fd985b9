// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// The stored form of an [ArchiveIndex]. Fields may be added; any other change needs a new `format`.
///
/// An older index has no `checks`. The next checks then find the damage again.
///
/// Pure.
final class IndexJson {
    private static final int FORMAT = 1;
    private static final ObjectMapper JSON = new ObjectMapper();

    private IndexJson() {}

    static byte[] encode(ArchiveIndex index) throws IOException {
        ObjectNode root =
                JSON.createObjectNode()
                        .put("format", FORMAT)
                        .put("sequence", index.sequence())
                        .put("previousSum", index.previousSum())
                        .put("untilMs", index.untilMs())
                        .put("cursor", index.cursor());
        putAll(root, "bases", index.bases(), IndexJson::putBase);
        putAll(
                root,
                "retired",
                index.retired(),
                (node, retired) -> {
                    putBase(node.putObject("base"), retired.base());
                    node.put("sinceMs", retired.sinceMs());
                });
        putAll(
                root,
                "gaps",
                index.gaps(),
                (node, gap) -> node.put("fromMs", gap.fromMs()).put("untilMs", gap.untilMs()));
        CheckState checks = index.checks();
        if (!checks.equals(CheckState.NONE)) {
            ObjectNode node = root.putObject("checks");
            node.put("passBeganMs", checks.passBeganMs()).put("nextSegment", checks.nextSegment());
            putAll(node, "damage", checks.damage(), IndexJson::putDamage);
        }
        return JSON.writeValueAsBytes(root);
    }

    private static <T> void putAll(
            ObjectNode parent, String name, List<T> items, BiConsumer<ObjectNode, T> encoder) {
        var array = parent.putArray(name);
        items.forEach(item -> encoder.accept(array.addObject(), item));
    }

    private static void putBase(ObjectNode node, ArchiveIndex.Base base) {
        node.put("name", base.name())
                .put("fromMs", base.fromMs())
                .put("firstSegment", base.firstSegment())
                .put("lastSegment", base.lastSegment());
        new TreeMap<>(base.offsets()).forEach(node.putObject("offsets")::put);
    }

    private static void putDamage(ObjectNode node, Damage damage) {
        node.put("kind", damage.kind() == Damage.Kind.MISSING ? "missing" : "corrupt")
                .put("base", damage.base())
                .put("first", damage.first())
                .put("last", damage.last())
                .put("foundMs", damage.foundMs());
    }

    /// @throws IllegalArgumentException if a field is missing or has another type
    static ArchiveIndex decode(byte[] bytes) throws IOException {
        JsonNode root = JSON.readTree(bytes);
        if (number(root, "format") != FORMAT) {
            throw new Segment.UnknownFormatException();
        }
        return new ArchiveIndex(
                number(root, "sequence"),
                number(root, "previousSum"),
                number(root, "untilMs"),
                text(root, "cursor"),
                list(root, "bases", IndexJson::base),
                list(
                        root,
                        "retired",
                        node ->
                                new ArchiveIndex.Retired(
                                        base(node.path("base")), number(node, "sinceMs"))),
                list(
                        root,
                        "gaps",
                        node ->
                                new ArchiveIndex.Interval(
                                        number(node, "fromMs"), number(node, "untilMs"))),
                root.has("checks") ? checks(root.path("checks")) : CheckState.NONE);
    }

    private static ArchiveIndex.Base base(JsonNode node) {
        JsonNode stored = field(node, "offsets", JsonNode::isObject);
        Map<String, Long> offsets = new TreeMap<>();
        stored.fieldNames().forEachRemaining(feed -> offsets.put(feed, number(stored, feed)));
        return new ArchiveIndex.Base(
                text(node, "name"),
                number(node, "fromMs"),
                number(node, "firstSegment"),
                number(node, "lastSegment"),
                offsets);
    }

    private static CheckState checks(JsonNode node) {
        return new CheckState(
                list(node, "damage", IndexJson::damage),
                number(node, "passBeganMs"),
                number(node, "nextSegment"));
    }

    private static Damage damage(JsonNode node) {
        return new Damage(
                text(node, "kind").equals("missing") ? Damage.Kind.MISSING : Damage.Kind.CORRUPT,
                text(node, "base"),
                number(node, "first"),
                number(node, "last"),
                number(node, "foundMs"));
    }

    private static <T> List<T> list(JsonNode parent, String name, Function<JsonNode, T> decoder) {
        List<T> items = new ArrayList<>();
        field(parent, name, JsonNode::isArray).forEach(node -> items.add(decoder.apply(node)));
        return List.copyOf(items);
    }

    private static long number(JsonNode parent, String name) {
        return field(parent, name, JsonNode::isIntegralNumber).asLong();
    }

    private static String text(JsonNode parent, String name) {
        return field(parent, name, JsonNode::isTextual).asText();
    }

    private static JsonNode field(JsonNode parent, String name, Predicate<JsonNode> type) {
        JsonNode value = parent.path(name);
        if (!type.test(value)) {
            throw new IllegalArgumentException("its index has no valid " + name);
        }
        return value;
    }
}
