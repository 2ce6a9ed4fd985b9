// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.Locale;
import java.util.Map;

/// Builds the text of INFO: sections with a title, fields with a name. A feature adds its own fields in a method `writeInfo`.
public final class InfoText {
    private static final String LINE_END = "\r\n";

    /// Below this, the error of a product of doubles is far less than [#TIE_DISTANCE].
    private static final double SCALED_MAX = 1e12;

    private static final double TIE_DISTANCE = 0.001;
    private static final String UNITS = "KMGTP";
    private static final int UNIT_BITS = 10;

    private final StringBuilder text;

    public InfoText(int expectedChars) {
        text = new StringBuilder(expectedChars);
    }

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
        text.append(name).append(':').append(value);
        int start = text.length() - value.length();
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) < ' ') {
                text.setCharAt(start + i, ' ');
            }
        }
        text.append(LINE_END);
        return this;
    }

    public InfoText field(String name, boolean value) {
        return field(name, value ? 1 : 0);
    }

    /// A number with `digits` digits after the point.
    public InfoText field(String name, double value, int digits) {
        appendFixed(text.append(name).append(':'), value, digits).append(LINE_END);
        return this;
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
        field(name, value);
        appendHuman(text.append(name).append("_human:"), value).append(LINE_END);
        return this;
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

    /// {@return the number with this many digits after the point, at least one}
    public static String fixed(double value, int digits) {
        return appendFixed(new StringBuilder(), value, digits).toString();
    }

    private static StringBuilder appendFixed(StringBuilder target, double value, int digits) {
        long unit = Math.powExact(10L, digits);
        double scaled = value * unit;
        long rounded = Math.round(scaled);
        if (Double.compare(value, 0) < 0
                || !(scaled < SCALED_MAX)
                || Math.abs(scaled - rounded) > 0.5 - TIE_DISTANCE) {
            return target.append(String.format(Locale.ROOT, "%." + digits + "f", value));
        }
        int point = target.append(rounded / unit).length();
        // The added unit keeps the leading zeros, and its digit makes way for the point.
        target.append(rounded % unit + unit).setCharAt(point, '.');
        return target;
    }

    /// {@return a number of bytes for people to read, as Redis prints it: `1.50M`}
    public static String human(long bytes) {
        return appendHuman(new StringBuilder(), bytes).toString();
    }

    private static StringBuilder appendHuman(StringBuilder target, long bytes) {
        if (bytes < 1 << UNIT_BITS) {
            return target.append(bytes).append('B');
        }
        int highestBit = Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes);
        int unit = Math.min(highestBit / UNIT_BITS, UNITS.length());
        return appendFixed(target, (double) bytes / (1L << (unit * UNIT_BITS)), 2)
                .append(UNITS.charAt(unit - 1));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
