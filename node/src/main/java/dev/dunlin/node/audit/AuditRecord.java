// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

import dev.dunlin.base.text.Escapes;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/// One line of the audit log, built field by field. The line is ASCII, so a client's text can neither end it nor control a terminal.
///
/// Thread: one at a time.
public final class AuditRecord {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final StringBuilder fields = new StringBuilder();

    public AuditRecord(String event) {
        text("event", event);
    }

    /// Adds a field, unless it is empty.
    public AuditRecord text(String name, String value) {
        return value.isEmpty() ? this : field(name, quoted(value));
    }

    /// Adds a field, unless it is empty.
    public AuditRecord texts(String name, List<String> values) {
        var list = new StringJoiner(",", "[", "]");
        values.forEach(value -> list.add(quoted(value)));
        return values.isEmpty() ? this : field(name, list.toString());
    }

    public AuditRecord number(String name, long value) {
        return field(name, Long.toString(value));
    }

    private AuditRecord field(String name, String json) {
        fields.append(",\"").append(name).append("\":").append(json);
        return this;
    }

    /// {@return the JSON object with its line end}
    String line(Instant time) {
        return "{\"time\":\"" + TIME.format(time) + '"' + fields + "}\n";
    }

    private static String quoted(String text) {
        return Escapes.jsonString(text, Escapes::isBeyondAscii);
    }
}
