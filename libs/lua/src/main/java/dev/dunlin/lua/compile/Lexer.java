// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;

/// Splits the text of a script into tokens. Every byte is one char here.
final class Lexer {
    private static final int END = -1;

    /// About what the parser keeps for a token.
    private static final int TOKEN_BYTES = 64;

    /// How much of a token an error message quotes.
    private static final int QUOTED_CHARS_MAX = 4096;

    private final LuaState state;
    private final byte[] source;
    private final String name;
    private int at;
    private int line = 1;

    private Token token = Token.EOF;

    /// The text of the current token as error messages quote it; that of a string ends where reading it failed.
    private final StringBuilder text = new StringBuilder();

    private LuaString string = LuaString.EMPTY;
    private double number;

    /// The line in which the previous token ended.
    private int lastLine = 1;

    Lexer(byte[] source, String name, LuaState state) {
        this.state = state;
        this.source = source;
        this.name = name;
        if (source.length > 0 && source[0] == '#') {
            skipLine();
        }
    }

    Token token() {
        return token;
    }

    /// {@return the name or the content of the string that the current token is}
    LuaString string() {
        return string;
    }

    double number() {
        return number;
    }

    int line() {
        return line;
    }

    int lastLine() {
        return lastLine;
    }

    /// Reads the next token.
    void next() {
        state.allocate(TOKEN_BYTES);
        lastLine = line;
        token = read();
    }

    /// {@return the next token without moving on}
    Token peek() {
        int savedAt = at;
        int savedLine = line;
        var savedText = text.toString();
        LuaString savedString = string;
        double savedNumber = number;
        Token next = read();
        at = savedAt;
        line = savedLine;
        text.setLength(0);
        text.append(savedText);
        string = savedString;
        number = savedNumber;
        return next;
    }

    /// {@return an error about the current token; to be thrown}
    LuaError error(String message) {
        return error(message, quoted(token));
    }

    /// {@return an error without a token}
    LuaError plainError(String message) {
        return LuaError.inSyntax(name + ":" + line + ": " + message);
    }

    private LuaError error(String message, String near) {
        String quoted =
                near.length() > QUOTED_CHARS_MAX
                        ? near.substring(0, QUOTED_CHARS_MAX) + "..."
                        : near;
        return plainError(message + " near '" + quoted + "'");
    }

    private String quoted(Token of) {
        return switch (of) {
            case NAME, STRING, NUMBER, OTHER -> text.toString();
            default -> of.text();
        };
    }

    private int current() {
        return at < source.length ? source[at] & 0xFF : END;
    }

    private int take() {
        int c = current();
        at++;
        return c;
    }

    private boolean takeIf(char c) {
        if (current() == c) {
            at++;
            return true;
        }
        return false;
    }

    private void skipLine() {
        while (current() != END && !isLineEnd(current())) {
            at++;
        }
    }

    private static boolean isLineEnd(int c) {
        return c == '\n' || c == '\r';
    }

    /// Skips `\n`, `\r`, `\n\r` or `\r\n`.
    private void endLine() {
        int first = take();
        if (isLineEnd(current()) && current() != first) {
            at++;
        }
        line++;
    }

    private Token read() {
        while (true) {
            text.setLength(0);
            int c = current();
            if (c == END) {
                return Token.EOF;
            }
            if (isLineEnd(c)) {
                endLine();
                continue;
            }
            at++;
            if (LuaNumbers.isSpace(c)) {
                continue;
            }
            if (c == '-' && takeIf('-')) {
                skipComment();
                continue;
            }
            return read(c);
        }
    }

    private Token read(int c) {
        return switch (c) {
            case '-' -> Token.MINUS;
            case '[' -> {
                int level = longLevel();
                if (level >= 0) {
                    yield readLong(level, Token.STRING, "unfinished long string");
                }
                if (level == -1) {
                    yield Token.OPEN_BRACKET;
                }
                text.append('[').append("=".repeat(-level - 1));
                throw error("invalid long string delimiter", text.toString());
            }
            case '=' -> takeIf('=') ? Token.EQ : Token.ASSIGN;
            case '<' -> takeIf('=') ? Token.LE : Token.LESS;
            case '>' -> takeIf('=') ? Token.GE : Token.GREATER;
            case '~' -> takeIf('=') ? Token.NE : other(c);
            case '"', '\'' -> readString(c);
            case '.' -> {
                if (takeIf('.')) {
                    yield takeIf('.') ? Token.DOTS : Token.CONCAT;
                }
                yield isDigit(current()) ? readNumber('.') : Token.DOT;
            }
            case '+' -> Token.PLUS;
            case '*' -> Token.TIMES;
            case '/' -> Token.DIVIDED;
            case '%' -> Token.MODULO;
            case '^' -> Token.POWER;
            case '#' -> Token.LENGTH;
            case '(' -> Token.OPEN;
            case ')' -> Token.CLOSE;
            case '{' -> Token.OPEN_BRACE;
            case '}' -> Token.CLOSE_BRACE;
            case ']' -> Token.CLOSE_BRACKET;
            case ';' -> Token.SEMICOLON;
            case ':' -> Token.COLON;
            case ',' -> Token.COMMA;
            default -> {
                if (isDigit(c)) {
                    yield readNumber(c);
                }
                yield isLetter(c) ? readName(c) : other(c);
            }
        };
    }

    private Token other(int c) {
        if (c < ' ' || c == 127) {
            text.append("char(").append(c).append(')');
        } else {
            text.append((char) c);
        }
        return Token.OTHER;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
    }

    private Token readName(int first) {
        int start = at - 1;
        text.append((char) first);
        while (isLetter(current()) || isDigit(current())) {
            text.append((char) take());
        }
        Token keyword = Token.KEYWORDS.get(text.toString());
        if (keyword != null) {
            return keyword;
        }
        string = LuaString.copy(state, source, start, at);
        return Token.NAME;
    }

    private Token readNumber(int first) {
        text.append((char) first);
        while (isDigit(current()) || current() == '.') {
            text.append((char) take());
        }
        if (current() == 'e' || current() == 'E') {
            text.append((char) take());
            if (current() == '+' || current() == '-') {
                text.append((char) take());
            }
        }
        while (isLetter(current()) || isDigit(current())) {
            text.append((char) take());
        }
        Double value = LuaNumbers.parse(text.toString().getBytes(ISO_8859_1));
        if (value == null) {
            throw error("malformed number", text.toString());
        }
        number = value;
        return Token.NUMBER;
    }

    private void skipComment() {
        if (takeIf('[')) {
            int level = longLevel();
            if (level >= 0) {
                readLong(level, Token.EOF, "unfinished long comment");
                return;
            }
        }
        skipLine();
    }

    /// Reads the rest of `[==[` after its first bracket.
    ///
    /// @return the number of `=`, or the same negated and minus one when no second bracket follows
    private int longLevel() {
        int start = at;
        while (takeIf('=')) {
            // Counted by the position.
        }
        int level = at - start;
        if (takeIf('[')) {
            return level;
        }
        return -level - 1;
    }

    private Token readLong(int level, Token result, String unfinished) {
        var content = new LuaBuffer(state);
        if (isLineEnd(current())) {
            endLine();
        }
        while (true) {
            int c = current();
            if (c == END) {
                throw error(unfinished, Token.EOF.text());
            }
            if (isLineEnd(c)) {
                endLine();
                content.write('\n');
                continue;
            }
            at++;
            if (c == ']' && closes(level)) {
                string = content.result();
                text.append('[').append("=".repeat(level)).append('[');
                text.append(string).append(']').append("=".repeat(level)).append(']');
                return result;
            }
            if (c == '[' && level == 0 && current() == '[') {
                throw error("nesting of [[...]] is deprecated", "[");
            }
            content.write(c);
        }
    }

    private boolean closes(int level) {
        for (int i = 0; i < level; i++) {
            if (at + i >= source.length || source[at + i] != '=') {
                return false;
            }
        }
        if (at + level < source.length && source[at + level] == ']') {
            at += level + 1;
            return true;
        }
        return false;
    }

    private Token readString(int quote) {
        text.append((char) quote);
        while (current() != quote) {
            int c = current();
            if (c == END) {
                throw error("unfinished string", Token.EOF.text());
            }
            if (isLineEnd(c)) {
                throw error("unfinished string", text.toString());
            }
            at++;
            if (c == '\\') {
                readEscape();
            } else {
                text.append((char) c);
            }
        }
        at++;
        string = LuaString.of(text.substring(1));
        text.append((char) quote);
        return Token.STRING;
    }

    private void readEscape() {
        int c = current();
        if (isLineEnd(c)) {
            endLine();
            text.append('\n');
            return;
        }
        if (c == END) {
            return;
        }
        if (isDigit(c)) {
            int code = 0;
            for (int i = 0; i < 3 && isDigit(current()); i++) {
                code = code * 10 + take() - '0';
            }
            if (code > 255) {
                throw error("escape sequence too large", text.toString());
            }
            text.append((char) code);
            return;
        }
        at++;
        text.append(
                switch (c) {
                    case 'a' -> (char) 7;
                    case 'b' -> '\b';
                    case 'f' -> '\f';
                    case 'n' -> '\n';
                    case 'r' -> '\r';
                    case 't' -> '\t';
                    case 'v' -> (char) 11;
                    default -> (char) c;
                });
    }
}
