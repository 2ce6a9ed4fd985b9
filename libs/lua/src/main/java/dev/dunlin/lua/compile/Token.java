// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The kinds of tokens, each with the text that error messages show.
enum Token {
    AND("and"),
    BREAK("break"),
    DO("do"),
    ELSE("else"),
    ELSEIF("elseif"),
    END("end"),
    FALSE("false"),
    FOR("for"),
    FUNCTION("function"),
    IF("if"),
    IN("in"),
    LOCAL("local"),
    NIL("nil"),
    NOT("not"),
    OR("or"),
    REPEAT("repeat"),
    RETURN("return"),
    THEN("then"),
    TRUE("true"),
    UNTIL("until"),
    WHILE("while"),

    CONCAT(".."),
    DOTS("..."),
    EQ("=="),
    GE(">="),
    LE("<="),
    NE("~="),
    PLUS("+"),
    MINUS("-"),
    TIMES("*"),
    DIVIDED("/"),
    MODULO("%"),
    POWER("^"),
    LENGTH("#"),
    LESS("<"),
    GREATER(">"),
    ASSIGN("="),
    OPEN("("),
    CLOSE(")"),
    OPEN_BRACE("{"),
    CLOSE_BRACE("}"),
    OPEN_BRACKET("["),
    CLOSE_BRACKET("]"),
    SEMICOLON(";"),
    COLON(":"),
    COMMA(","),
    DOT("."),

    NUMBER("<number>"),
    NAME("<name>"),
    STRING("<string>"),
    EOF("<eof>"),
    /// Any other character, which no valid script has outside of strings and comments.
    OTHER("");

    /// All words that cannot be names.
    static final Map<String, Token> KEYWORDS =
            Arrays.stream(values())
                    .filter(token -> token.compareTo(WHILE) <= 0)
                    .collect(Collectors.toMap(Token::text, Function.identity()));

    private final String text;

    Token(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
