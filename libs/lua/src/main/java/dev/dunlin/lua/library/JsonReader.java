// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Userdata;
import dev.dunlin.lua.library.JsonLibrary.Options;
import org.jspecify.annotations.Nullable;

/// Reads a value from JSON. Like cjson, it also takes some texts that JSON does not allow, such as `0x10` and `Infinity`.
final class JsonReader {
    /// The kinds of tokens, as error messages call them.
    private enum Token {
        OBJECT("T_OBJ_BEGIN"),
        OBJECT_END("T_OBJ_END"),
        ARRAY("T_ARR_BEGIN"),
        ARRAY_END("T_ARR_END"),
        STRING("T_STRING"),
        NUMBER("T_NUMBER"),
        BOOLEAN("T_BOOLEAN"),
        NULL("T_NULL"),
        COLON("T_COLON"),
        COMMA("T_COMMA"),
        END("T_END"),
        ERROR("");

        private final String text;

        Token(String text) {
            this.text = text;
        }
    }

    private final LuaState state;
    private final Options options;
    private final byte[] text;
    private int at;
    private int depth;

    private Token token = Token.END;
    private int tokenStart;
    private @Nullable Object value;
    private String problem = "";

    JsonReader(LuaState state, Options options, byte[] text) {
        this.state = state;
        this.options = options;
        this.text = text;
    }

    @Nullable Object read() {
        if (text.length >= 2 && (text[0] == 0 || text[1] == 0)) {
            throw LuaError.inBuiltin("JSON parser does not support UTF-16 or UTF-32");
        }
        next();
        Object result = value();
        next();
        if (token != Token.END) {
            throw unexpected("the end");
        }
        return result;
    }

    private LuaError unexpected(String expected) {
        String found = token == Token.ERROR ? problem : token.text;
        return LuaError.inBuiltin(
                "Expected "
                        + expected
                        + " but found "
                        + found
                        + " at character "
                        + (tokenStart + 1));
    }

    private @Nullable Object value() {
        state.step();
        return switch (token) {
            case STRING, NUMBER, BOOLEAN -> value;
            case NULL -> Userdata.NULL;
            case OBJECT -> object();
            case ARRAY -> array();
            default -> throw unexpected("value");
        };
    }

    private void enter() {
        if (++depth > Math.min(options.decodeDepthMax, JsonLibrary.DEPTH_MAX)) {
            throw LuaError.inBuiltin(
                    "Found too many nested data structures (" + depth + ") at character " + at);
        }
    }

    private LuaTable object() {
        enter();
        var table = new LuaTable(state);
        next();
        if (token == Token.OBJECT_END) {
            depth--;
            return table;
        }
        while (true) {
            if (token != Token.STRING) {
                throw unexpected("object key string");
            }
            Object key = value;
            next();
            if (token != Token.COLON) {
                throw unexpected("colon");
            }
            next();
            table.set(key, value());
            next();
            if (token == Token.OBJECT_END) {
                depth--;
                return table;
            }
            if (token != Token.COMMA) {
                throw unexpected("comma or object end");
            }
            next();
        }
    }

    private LuaTable array() {
        enter();
        var table = new LuaTable(state);
        if (options.marksArrays) {
            var metatable = new LuaTable(state, 0, 1);
            metatable.set(JsonLibrary.IS_ARRAY, true);
            metatable.readOnly(true);
            table.metatable(metatable);
        }
        next();
        if (token == Token.ARRAY_END) {
            depth--;
            return table;
        }
        for (int i = 1; ; i++) {
            table.set(i, value());
            next();
            if (token == Token.ARRAY_END) {
                depth--;
                return table;
            }
            if (token != Token.COMMA) {
                throw unexpected("comma or array end");
            }
            next();
        }
    }

    // Tokens

    private int current() {
        return at < text.length ? text[at] & 0xFF : 0;
    }

    private void next() {
        int c = current();
        while (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
            at++;
            c = current();
        }
        tokenStart = at;
        token =
                switch (c) {
                    case '{' -> punctuation(Token.OBJECT);
                    case '}' -> punctuation(Token.OBJECT_END);
                    case '[' -> punctuation(Token.ARRAY);
                    case ']' -> punctuation(Token.ARRAY_END);
                    case ':' -> punctuation(Token.COLON);
                    case ',' -> punctuation(Token.COMMA);
                    case 0 -> Token.END;
                    case '"' -> string();
                    default -> isNumber(c) ? number() : word();
                };
    }

    private Token punctuation(Token found) {
        at++;
        return found;
    }

    private Token fail(String why, int position) {
        problem = why;
        tokenStart = position;
        return Token.ERROR;
    }

    private static boolean isNumber(int c) {
        return c == '-' || (c >= '0' && c <= '9');
    }

    private Token word() {
        if (takes("true") || takes("false")) {
            value = text[tokenStart] == 't';
            return Token.BOOLEAN;
        }
        if (takes("null")) {
            return Token.NULL;
        }
        return options.decodeInvalid && startsInvalidNumber()
                ? number()
                : fail("invalid token", at);
    }

    private boolean takes(String word) {
        if (text.length - at < word.length()) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            if (text[at + i] != word.charAt(i)) {
                return false;
            }
        }
        at += word.length();
        return true;
    }

    /// {@return whether a number starts here that JSON does not allow: infinity, none, hexadecimal, with a plus or a zero too many}
    private boolean startsInvalidNumber() {
        if (current() == '+') {
            return true;
        }
        int from = current() == '-' ? at + 1 : at;
        int first = from < text.length ? text[from] | 0x20 : 0;
        int second = from + 1 < text.length ? text[from + 1] | 0x20 : 0;
        if (first == ('0' | 0x20)) {
            return second == 'x' || (second >= '0' && second <= '9');
        }
        return (first == 'i' && second == 'n') || (first == 'n' && second == 'a');
    }

    private Token number() {
        if (!options.decodeInvalid && startsInvalidNumber()) {
            return fail("invalid number", at);
        }
        // The longest start that is a number, as C's strtod takes it.
        int end = at;
        while (end < text.length && LuaNumbers.isInNumeral(text[end])) {
            end++;
        }
        for (; end > at; end--) {
            state.step();
            Double number = LuaNumbers.parse(text, at, end);
            if (number != null) {
                at = end;
                value = number;
                return Token.NUMBER;
            }
        }
        return fail("invalid number", at);
    }

    private Token string() {
        int start = at + 1;
        int end = start;
        while (end < text.length && text[end] != '"' && text[end] != '\\' && text[end] != 0) {
            end++;
        }
        at = end;
        if (current() == '"') {
            value = LuaString.copy(state, text, start, at++);
            return Token.STRING;
        }
        return escapedString(start);
    }

    private Token escapedString(int start) {
        var content = new LuaBuffer(state);
        content.write(text, start, at);
        while (current() != '"') {
            if (current() == 0) {
                return fail("unexpected end of string", at);
            }
            if (current() != '\\') {
                content.write(text[at++]);
                continue;
            }
            int escape = at + 1 < text.length ? text[at + 1] : 0;
            if (escape == 'u') {
                if (!unicode(content)) {
                    return fail("invalid unicode escape code", at);
                }
                continue;
            }
            int plain = "\"\\/bfnrt".indexOf(escape);
            if (escape == 0 || plain < 0) {
                return fail("invalid escape code", at);
            }
            content.write("\"\\/\b\f\n\r\t".charAt(plain));
            at += 2;
        }
        at++;
        value = content.result();
        return Token.STRING;
    }

    /// Takes the escape of a character, a `u` and four digits, or two of them that together stand for one character.
    private boolean unicode(LuaBuffer content) {
        int first = hexadecimal(at + 2);
        if (first < 0 || Character.isLowSurrogate((char) first)) {
            return false;
        }
        at += 6;
        int character = first;
        if (Character.isHighSurrogate((char) first)) {
            int second =
                    current() == '\\' && at + 1 < text.length && text[at + 1] == 'u'
                            ? hexadecimal(at + 2)
                            : -1;
            if (second < 0 || !Character.isLowSurrogate((char) second)) {
                at -= 6;
                return false;
            }
            character = Character.toCodePoint((char) first, (char) second);
            at += 6;
        }
        byte[] encoded =
                Character.toString(character).getBytes(java.nio.charset.StandardCharsets.UTF_8);
        content.write(encoded, 0, encoded.length);
        return true;
    }

    private int hexadecimal(int from) {
        if (from + 4 > text.length) {
            return -1;
        }
        int code = 0;
        for (int i = from; i < from + 4; i++) {
            int digit = Character.digit(text[i], 16);
            if (digit < 0) {
                return -1;
            }
            code = code * 16 + digit;
        }
        return code;
    }
}
