// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses RESP2 and RESP3 for the clients of tests. It shares no code with the product, whose replies they check.
public final class RespParser {
    private RespParser() {}

    /// Converts a reply to the form that a client returns. It is called for the elements of a collection first.
    @FunctionalInterface
    public interface Form<T> {
        /// @param type the first byte, which may be one that RESP does not have
        /// @param text the string or the rest of the line, one character for each byte; empty for a collection; null for a length of -1
        /// @param elements those of a collection; a map has two for each entry
        T of(char type, @Nullable String text, List<T> elements) throws IOException;
    }

    /// {@return the next reply} It reads no byte beyond it, and throws [EOFException] if the input ends first.
    public static <T> T read(InputStream in, Form<T> form) throws IOException {
        String line = line(in);
        char type = line.charAt(0);
        String rest = line.substring(1);
        if ("$=*%~>".indexOf(type) < 0) {
            return form.of(type, rest, List.of());
        }
        int length = Integer.parseInt(rest);
        if (length < 0) {
            return form.of(type, null, List.of());
        }
        if (type == '$' || type == '=') {
            String text = new String(in.readNBytes(length), ISO_8859_1);
            if (!line(in).isEmpty()) {
                throw new IOException("a string is longer than its header " + line);
            }
            return form.of(type, text, List.of());
        }
        List<T> elements = new ArrayList<>();
        for (int left = type == '%' ? 2 * length : length; left > 0; left--) {
            elements.add(read(in, form));
        }
        return form.of(type, "", elements);
    }

    private static String line(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int last = 0, c = in.read(); c != '\n' || last != '\r'; last = c, c = in.read()) {
            if (c < 0) {
                throw new EOFException("the server closed the connection after '" + line + "'");
            }
            line.append((char) c);
        }
        return line.substring(0, line.length() - 1);
    }
}
