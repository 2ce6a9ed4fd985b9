// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.text;

import java.util.HexFormat;
import java.util.function.IntPredicate;

/// Escapes text that comes from a client or a file, so that it stays on its line and cannot control a terminal. Pure.
public final class Escapes {
    private static final HexFormat HEX = HexFormat.of();

    private Escapes() {}

    /// {@return whether a character is anything but printable ASCII}
    public static boolean isBeyondAscii(int c) {
        return c < ' ' || c > '~';
    }

    /// {@return the text with some characters as `\xNN`; those beyond one byte get four digits}
    public static String hex(String text, IntPredicate escaped) {
        var out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (escaped.test(c)) {
                out.append("\\x").append(c > 0xff ? HEX.toHexDigits(c) : HEX.toHexDigits((byte) c));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    /// {@return the text with some characters escaped as in JSON}
    public static String unicode(String text, IntPredicate escaped) {
        var out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (escaped.test(c)) {
                out.append(c == '\n' ? "\\n" : "\\u" + HEX.toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    /// {@return a JSON string, in its quotes}
    ///
    /// @param escaped must include the control characters
    public static String jsonString(String text, IntPredicate escaped) {
        return '"' + unicode(quotes(text), escaped) + '"';
    }

    /// {@return the text with a backslash before each double quote and backslash}
    public static String quotes(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
