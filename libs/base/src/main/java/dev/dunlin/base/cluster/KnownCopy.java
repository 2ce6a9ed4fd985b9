// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Data that a node knows of, but does not have.
///
/// @param place a directory or S3 URL, or the address of a node
/// @param timeMs the Unix time of its newest write, as far as the node knows. An archive's log goes further
public record KnownCopy(Kind kind, String place, long timeMs, List<Part> parts) {
    /// The option of REPLCONF with which `clusterctl` reports a backup or an archive.
    public static final String OPTION = "dunlin-copy";

    /// INFO has one field for each copy: this text and a number.
    public static final String FIELD_PREFIX = "known_copy_";

    /// The longest text that a node accepts.
    public static final int TEXT_BYTES_MAX = 8192;

    private static final Pattern FIELD = Pattern.compile(FIELD_PREFIX + "\\d{1,9}");

    public enum Kind {
        BACKUP,
        ARCHIVE,
        /// A node that a recovery has declared lost. Its files may still exist.
        LOST_NODE,
        /// What a primary had when it last served.
        LAST_SERVED
    }

    /// @param keys -1 if it is not known
    public record Part(SlotSet slots, long keys) {
        private static Part parse(String text) {
            String[] halves = Fields.split(text, "@", 2);
            return new Part(SlotSet.parse(halves[1]), Long.parseLong(halves[0]));
        }

        private String encode() {
            return keys + "@" + slots;
        }
    }

    public KnownCopy {
        parts = List.copyOf(parts);
        if (!isPlace(place)) {
            throw new IllegalArgumentException("not a place");
        }
    }

    /// A place becomes a word of an advised command, so it must be printable and no option.
    public static boolean isPlace(String text) {
        return text.matches("[\\w/\\[][ -~]{0,505}");
    }

    /// {@return the copies that a node's INFO reports} Those of a kind that this release lacks are left out.
    public static List<KnownCopy> of(Map<String, String> info) {
        return info.entrySet().stream()
                .filter(field -> FIELD.matcher(field.getKey()).matches())
                .flatMap(field -> parse(field.getValue().strip()).stream())
                .toList();
    }

    /// {@return empty unless it is a text of [#encode]}
    public static Optional<KnownCopy> parse(String text) {
        try {
            Fields fields = Fields.parse(text);
            return Optional.of(
                    new KnownCopy(
                            Kind.valueOf(fields.text("kind").toUpperCase(Locale.ROOT)),
                            URLDecoder.decode(fields.text("place"), StandardCharsets.UTF_8),
                            fields.number("time"),
                            fields.all("keys", Part::parse)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public SlotSet slots() {
        return parts.stream().map(Part::slots).reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return how many keys it has in these slots; -1 if its parts have other bounds}
    public long keysIn(SlotSet slots) {
        long keys = 0;
        for (Part part : parts) {
            if (part.slots.intersects(slots) && part.keys != 0) {
                if (part.keys < 0 || !slots.containsAll(part.slots)) {
                    return -1;
                }
                keys += part.keys;
            }
        }
        return keys;
    }

    /// {@return the same copy with a single part, if the text would be too long otherwise}
    public KnownCopy shortened() {
        return encode().length() <= TEXT_BYTES_MAX
                ? this
                : new KnownCopy(kind, place, timeMs, List.of(new Part(SlotSet.ALL, -1)));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return new Fields()
                .add("kind", kind.name().toLowerCase(Locale.ROOT))
                .add("place", place.replace("%", "%25").replace("+", "%2B").replace(";", "%3B"))
                .add("time", timeMs)
                .addAll("keys", parts, Part::encode)
                .encode();
    }

    @Override
    public String toString() {
        return encode();
    }
}
