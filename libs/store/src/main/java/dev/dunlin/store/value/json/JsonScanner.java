// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import dev.dunlin.formats.memory.Memory;

/// A position in JSON text, and the syntax of its strings. It reads no byte beyond the text.
///
/// Thread: that of its [JsonParser].
final class JsonScanner {
    static final int END = -1;

    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private long start;
    private long at;
    private long end;

    void open(long address, int bytes) {
        start = address;
        at = address;
        end = address + bytes;
    }

    long address() {
        return at;
    }

    /// {@return the next byte, or [#END]}
    int peek() {
        return at < end ? Memory.getByte(at) & 0xFF : END;
    }

    /// Same as [#peek], after skipping white space.
    int peekToken() {
        int next = peek();
        while (next <= ' ' && (next == ' ' || next == '\n' || next == '\t' || next == '\r')) {
            at++;
            next = peek();
        }
        return next;
    }

    void skip() {
        at++;
    }

    /// {@return whether this byte was next, and is now skipped}
    boolean take(char wanted) {
        if (peek() != wanted) {
            return false;
        }
        at++;
        return true;
    }

    /// Same as [#take], after skipping white space.
    boolean takeToken(char wanted) {
        if (peekToken() != wanted) {
            return false;
        }
        at++;
        return true;
    }

    /// Checks a string, from after its first quote, and skips it with its second quote.
    ///
    /// @return its length without escapes. That is less than the length of its text if it has any
    int skipString() {
        long from = at;
        long saved = 0;
        while (true) {
            skipPlainWords();
            int next = peek();
            if (next == '"') {
                return (int) (at++ - from - saved);
            } else if (next == '\\') {
                long escape = at;
                int bytes = utf8Bytes(escape());
                saved += at - escape - bytes;
            } else if (next >= 0x80) {
                skipSequence(next);
            } else if (next >= ' ') {
                at++;
            } else {
                throw error(next == END ? "unterminated string" : "control character in a string");
            }
        }
    }

    /// Skips printable ASCII other than a quote or a backslash, eight bytes at a time.
    private void skipPlainWords() {
        long next = at;
        for (; next + Long.BYTES <= end; next += Long.BYTES) {
            long word = Memory.getLong(next);
            // A borrow can only mark a byte that comes after a rightly marked one.
            long quotes = (word ^ '"' * ONES) - ONES;
            long backslashes = (word ^ '\\' * ONES) - ONES;
            long marks = (word | (word - ' ' * ONES) | quotes | backslashes) & HIGH_BITS;
            if (marks != 0) {
                next += Long.numberOfTrailingZeros(marks) >> 3;
                break;
            }
        }
        at = next;
    }

    private void skipSequence(int first) {
        int bytes = Integer.numberOfLeadingZeros(~first << 24);
        if (bytes < 2 || bytes > 4) {
            throw error("invalid UTF-8");
        }
        int codePoint = first & (0x7F >> bytes);
        for (int i = 1; i < bytes; i++) {
            at++;
            if ((peek() & 0xC0) != 0x80) {
                throw error("invalid UTF-8");
            }
            codePoint = codePoint << 6 | (peek() & 0x3F);
        }
        boolean surrogate = bytes == 3 && Character.isSurrogate((char) codePoint);
        if (utf8Bytes(codePoint) != bytes || surrogate || codePoint > Character.MAX_CODE_POINT) {
            throw error("invalid UTF-8");
        }
        at++;
    }

    /// Writes the string that [#skipString] has just read from this address, without its escapes.
    void unescape(long from, long target) {
        long to = target;
        at = from;
        while (!take('"')) {
            if (peek() != '\\') {
                Memory.putByte(to++, Memory.getByte(at++));
                continue;
            }
            int codePoint = escape();
            int more = utf8Bytes(codePoint) - 1;
            int prefix = more == 0 ? 0 : 0xF80 >> more;
            Memory.putByte(to++, (byte) (prefix | codePoint >> (6 * more)));
            for (int i = more - 1; i >= 0; i--) {
                Memory.putByte(to++, (byte) (0x80 | (codePoint >> (6 * i) & 0x3F)));
            }
        }
    }

    /// {@return the code point of the escape at the position, which is skipped}
    private int escape() {
        at++;
        if (!take('u')) {
            int known = "\"\\/bfnrt".indexOf(peek());
            if (known < 0) {
                throw error("invalid escape");
            }
            at++;
            return "\"\\/\b\f\n\r\t".charAt(known);
        }
        char unit = hexUnit();
        if (!Character.isSurrogate(unit)) {
            return unit;
        }
        char low = take('\\') && take('u') ? hexUnit() : 0;
        if (!Character.isSurrogatePair(unit, low)) {
            throw error("unpaired surrogate");
        }
        return Character.toCodePoint(unit, low);
    }

    private char hexUnit() {
        int unit = 0;
        for (int i = 0; i < 4; i++, at++) {
            int digit = Character.digit(peek(), 16);
            if (digit < 0) {
                throw error("invalid escape");
            }
            unit = unit << 4 | digit;
        }
        return (char) unit;
    }

    private static int utf8Bytes(int codePoint) {
        return codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x1_0000 ? 3 : 4;
    }

    /// {@return an error about the byte at the position}
    JsonException error(String what) {
        int line = 1;
        long lineStart = start;
        for (long i = start; i < at; i++) {
            if (Memory.getByte(i) == '\n') {
                line++;
                lineStart = i + 1;
            }
        }
        return new JsonException(
                "ERR " + what + " at line " + line + " column " + (at - lineStart + 1));
    }
}
