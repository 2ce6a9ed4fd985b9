// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.jsonpath.Operand.Value;
import dev.dunlin.store.value.json.JsonException;
import dev.dunlin.store.value.json.JsonKind;
import java.math.BigInteger;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Reads the tokens of a path. Blanks are allowed before each.
///
/// Thread: one object for each path.
final class PathScanner {
    static final int END = -1;

    /// What Redis allows in a name without quotes, besides letters and digits.
    private static final String NAME_SYMBOLS = "_#$%+-/:^`~";

    /// No array is longer, and sums of such numbers do not overflow.
    private static final long INDEX_MAX = 1L << 53;

    private static final int INTEGER_CHARS_MAX = 20;

    private final String text;
    private final boolean redisRules;
    private int at;
    private boolean beyondRedis;

    PathScanner(String text, boolean redisRules) {
        this.text = text;
        this.redisRules = redisRules;
    }

    /// Notes whether the syntax that was just read is one that Redis refuses.
    void beyondRedis(boolean refused) {
        beyondRedis |= refused;
    }

    boolean isBeyondRedis() {
        return beyondRedis;
    }

    /// {@return the first character of the next token, or [#END]}
    int peek() {
        while (" \t\n\r".indexOf(current()) >= 0) {
            beyondRedis(current() != ' ');
            at++;
        }
        return current();
    }

    boolean take(String token) {
        boolean found = peek() != END && text.startsWith(token, at);
        at += found ? token.length() : 0;
        return found;
    }

    void expect(String token) {
        if (!take(token)) {
            throw expected("'" + token + "'");
        }
    }

    boolean hasName() {
        return isNamePart(peek());
    }

    byte[] name() {
        if (!hasName()) {
            throw expected("a name, '*' or '['");
        }
        int start = at;
        for (; isNamePart(current()); at++) {
            beyondRedis(current() > 127);
        }
        return text.substring(start, at).getBytes(UTF_8);
    }

    private static boolean isNamePart(int c) {
        return c > 127 || Character.isLetterOrDigit(c) || NAME_SYMBOLS.indexOf(c) >= 0;
    }

    boolean hasString() {
        return peek() == '\'' || peek() == '"';
    }

    byte[] string() {
        char quote = text.charAt(at++);
        // Redis drops the spaces at the start of a string.
        while (redisRules && current() == ' ') {
            at++;
        }
        var string = new StringBuilder();
        while (!skip(quote)) {
            if (current() == END) {
                throw expected("a closing quote");
            }
            string.appendCodePoint(skip('\\') ? escape(quote) : text.charAt(at++));
        }
        return string.toString().getBytes(UTF_8);
    }

    private int escape(char quote) {
        if (current() == quote || current() == '\\') {
            return text.charAt(at++);
        }
        beyondRedis(true);
        int letter = "bfnrt/".indexOf(current());
        if (letter >= 0) {
            at++;
            return "\b\f\n\r\t/".charAt(letter);
        }
        char first = codeUnit();
        if (!Character.isSurrogate(first)) {
            return first;
        }
        char second = skip('\\') ? codeUnit() : first;
        if (!Character.isSurrogatePair(first, second)) {
            throw expected("a surrogate pair");
        }
        return Character.toCodePoint(first, second);
    }

    private char codeUnit() {
        if (!skip('u')) {
            throw expected("an escape sequence");
        }
        for (int i = 0; i < 4; i++, at++) {
            if (!HexFormat.isHexDigit(current())) {
                throw expected("four hexadecimal digits");
            }
        }
        return (char) HexFormat.fromHexDigits(text, at - 4, at);
    }

    boolean hasNumber() {
        return peek() == '-' || isDigit();
    }

    /// {@return an index or a part of a slice; null if the next token is no number}
    @Nullable Long index() {
        if (!hasNumber()) {
            return null;
        }
        int start = at;
        skipInteger();
        try {
            return Math.clamp(Long.parseLong(text, start, at, 10), -INDEX_MAX, INDEX_MAX);
        } catch (NumberFormatException _) {
            throw expected("an index of at most 64 bits");
        }
    }

    Value number() {
        int start = at;
        skipInteger();
        int integerEnd = at;
        if (skip('.')) {
            skipDigits();
        }
        if (skip('e') || skip('E')) {
            beyondRedis(true);
            at += current() == '+' || current() == '-' ? 1 : 0;
            skipDigits();
        }
        String number = text.substring(start, at);
        if (at == integerEnd && number.length() <= INTEGER_CHARS_MAX) {
            var integer = new BigInteger(number);
            if (integer.bitLength() < Long.SIZE) {
                return Value.scalar(JsonKind.INTEGER, integer.longValue());
            }
            if (integer.bitLength() == Long.SIZE && integer.signum() > 0) {
                return Value.scalar(JsonKind.UNSIGNED, integer.longValue());
            }
        }
        return Value.decimal(Double.parseDouble(number));
    }

    private void skipInteger() {
        skip('-');
        if (!skip('0')) {
            skipDigits();
        }
    }

    private void skipDigits() {
        if (!isDigit()) {
            throw expected("a digit");
        }
        while (isDigit()) {
            at++;
        }
    }

    private boolean isDigit() {
        return current() >= '0' && current() <= '9';
    }

    private boolean skip(char c) {
        boolean found = current() == c;
        at += found ? 1 : 0;
        return found;
    }

    private int current() {
        return at < text.length() ? text.charAt(at) : END;
    }

    JsonException expected(String what) {
        return new JsonException("ERR invalid JSON path at position " + at + ": expected " + what);
    }
}
