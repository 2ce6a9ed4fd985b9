// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Objects;
import java.util.regex.Pattern;

/// What a file that people edit may contain: UTF-8, with or without a byte order mark, and lines that end with LF or CR LF. No other form
/// is guessed. Messages quote nothing, because the text may be a secret.
///
/// A *raw* text has one character for each byte. Pure.
public final class PlainText {
    private static final String RAW_MARK = "\u00ef\u00bb\u00bf";
    private static final Pattern WIDE = Pattern.compile("^(\u00ff\u00fe|\u00fe\u00ff)|\\x00");

    /// The text after such a CR would be a part of the line before it, which may be a comment.
    private static final Pattern LONE_CR = Pattern.compile("\r[^\r\n]");

    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Z}\\p{Cc}\\p{Cf}&&[^ \t\r\n]]");

    private PlainText() {}

    /// {@return the raw text, without a byte order mark} It need not be UTF-8, because a file of Redis may contain any bytes.
    ///
    /// @throws IOException for UTF-16 and for lines that end with CR alone
    public static String raw(byte[] bytes) throws IOException {
        String raw = new String(bytes, ISO_8859_1);
        if (WIDE.matcher(raw).find()) {
            throw new IOException("it is UTF-16, or has zero bytes; save it as UTF-8");
        }
        if (LONE_CR.matcher(raw).find()) {
            throw new IOException("a line ends with CR alone; save it with LF or CRLF line ends");
        }
        return raw.startsWith(RAW_MARK) ? raw.substring(RAW_MARK.length()) : raw;
    }

    /// {@return the text that a raw text encodes}
    public static String decode(String raw) throws IOException {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(raw.getBytes(ISO_8859_1))).toString();
        } catch (CharacterCodingException _) {
            throw new IOException("it is not UTF-8 text; save it as UTF-8");
        }
    }

    /// {@return a raw text as an editor shows it} Only for messages, because bytes that are not UTF-8 are replaced.
    public static String shown(String raw) {
        return new String(raw.getBytes(ISO_8859_1), UTF_8);
    }

    /// {@return the end of an error about a text that may look right; empty if all its characters are visible}
    public static String invisibleIn(String text) {
        var found = INVISIBLE.matcher(text);
        if (!found.find()) {
            return "";
        }
        int character = text.codePointAt(found.start());
        return "; it contains the invisible character U+%04X (%s)"
                .formatted(character, Objects.toString(Character.getName(character), "unnamed"));
    }
}
