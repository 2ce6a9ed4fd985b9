// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import dev.dunlin.base.text.Escapes;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/// Makes a line of the log. A message may contain what a client has sent, so it can neither begin a line nor add a field.
///
/// @param layout `log-format`
/// @param timestamps `log-timestamp-format`
record LogFormat(String layout, String timestamps) {
    static final LogFormat DEFAULT = new LogFormat("legacy", "legacy");

    private static final int TEXT_CHARS_MAX = 16_384;
    private static final long PID = ProcessHandle.current().pid();
    private static final DateTimeFormatter PLAIN =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT)
                    .withZone(ZoneId.systemDefault());
    private static final DateTimeFormatter ISO =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT)
                    .withZone(ZoneId.systemDefault());

    boolean isText() {
        return layout.equals("legacy") || layout.equals("text");
    }

    /// {@return the line with its line end}
    String line(ILoggingEvent event) {
        String time =
                switch (timestamps) {
                    case "iso8601" -> ISO.format(event.getInstant());
                    case "milliseconds" -> Long.toString(event.getTimeStamp());
                    default -> PLAIN.format(event.getInstant());
                };
        String logger = event.getLoggerName().substring(event.getLoggerName().lastIndexOf('.') + 1);
        String trace = ThrowableProxyUtil.asString(event.getThrowableProxy());
        if (isText()) {
            var text =
                    new StringBuilder(
                            "%s %-5s [%s] %s %s\n"
                                    .formatted(
                                            time,
                                            event.getLevel(),
                                            event.getThreadName(),
                                            logger,
                                            oneLine(event.getFormattedMessage())));
            trace.lines()
                    .forEach(line ->
                            text.append('\t')
                                    .append(oneLine(line.replace("\t", "    ")))
                                    .append('\n'));
            return text.toString();
        }
        boolean json = layout.equals("json");
        String level = Severity.of(event.getLevel()).word();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("timestamp", quoted(time));
        fields.put("level", json ? quoted(level) : level);
        fields.put("pid", Long.toString(PID));
        fields.put("thread", quoted(event.getThreadName()));
        fields.put("logger", quoted(logger));
        fields.put("message", quoted(event.getFormattedMessage()));
        if (!trace.isEmpty()) {
            fields.put("exception", quoted(trace));
        }
        var line = json ? new StringJoiner(",", "{", "}\n") : new StringJoiner(" ", "", "\n");
        fields.forEach((name, value) -> line.add((json ? quoted(name) + ":" : name + "=") + value));
        return line.toString();
    }

    /// {@return the text without anything that ends a line or controls a terminal}
    static String oneLine(String text) {
        return Escapes.unicode(shortened(text), LogFormat::isControl);
    }

    private static String quoted(String text) {
        return Escapes.jsonString(shortened(text), LogFormat::isControl);
    }

    private static boolean isControl(int c) {
        return Character.isISOControl(c)
                || Character.getType(c) == Character.LINE_SEPARATOR
                || Character.getType(c) == Character.PARAGRAPH_SEPARATOR;
    }

    private static String shortened(String text) {
        int more = text.length() - TEXT_CHARS_MAX;
        return more <= 0
                ? text
                : text.substring(0, TEXT_CHARS_MAX) + "... (" + more + " more characters)";
    }
}
