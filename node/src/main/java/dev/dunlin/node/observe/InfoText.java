// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.Locale;
import java.util.Map;

/// Builds the text of INFO: sections with a title, fields with a name. A feature adds its own fields in a method `writeInfo`.
public final class InfoText {
    private static final String LINE_END = "\r\n";
    private static final long KB = 1024;
    private static final long MB = KB * 1024;
    private static final long GB = MB * 1024;
    private static final long TB = GB * 1024;
    private static final long PB = TB * 1024;

    private final StringBuilder text = new StringBuilder();

    public InfoText section(String title) {
        if (!text.isEmpty()) {
            text.append(LINE_END);
        }
        text.append("# ").append(title).append(LINE_END);
        return this;
    }

    public InfoText field(String name, long value) {
        text.append(name).append(':').append(value).append(LINE_END);
        return this;
    }

    /// Control characters become spaces, because a value may be an operator's text and must stay on its line.
    public InfoText field(String name, String value) {
        text.append(name).append(':');
        value.chars().forEach(c -> text.append(c < ' ' ? ' ' : (char) c));
        text.append(LINE_END);
        return this;
    }

    public InfoText field(String name, boolean value) {
        return field(name, value ? 1 : 0);
    }

    /// A number with `digits` digits after the point.
    public InfoText field(String name, double value, int digits) {
        return field(name, fixed(value, digits));
    }

    /// Several fields, in the order of the map.
    public InfoText fields(Map<String, String> fields) {
        fields.forEach(this::field);
        return this;
    }

    public InfoText percent(String name, long part, long whole) {
        return field(name, fixed(whole == 0 ? 0 : part * 100.0 / whole, 2) + "%");
    }

    /// A number of bytes, and under `name_human` the same for people to read.
    public InfoText bytes(String name, long value) {
        return field(name, value).field(name + "_human", human(value));
    }

    public InfoText lines(String ready) {
        text.append(ready);
        return this;
    }

    /// {@return the number, without a fraction that is 0: `50`, `99.9`}
    public static String shortest(double value) {
        String text = Double.toString(value);
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    public static String fixed(double value, int digits) {
        return String.format(Locale.ROOT, "%." + digits + "f", value);
    }

    /// {@return a number of bytes for people to read, as Redis prints it: `1.50M`}
    public static String human(long bytes) {
        if (bytes < KB) {
            return bytes + "B";
        }
        if (bytes < MB) {
            return fixed((double) bytes / KB, 2) + "K";
        }
        if (bytes < GB) {
            return fixed((double) bytes / MB, 2) + "M";
        }
        if (bytes < TB) {
            return fixed((double) bytes / GB, 2) + "G";
        }
        if (bytes < PB) {
            return fixed((double) bytes / TB, 2) + "T";
        }
        return fixed((double) bytes / PB, 2) + "P";
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
