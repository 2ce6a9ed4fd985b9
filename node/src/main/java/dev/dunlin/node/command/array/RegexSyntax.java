// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.array.RegexFilter.Ends;
import dev.dunlin.node.resp.RespError;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Map;

/// Translates a regular expression of ARGREP for RE2/J, which matches in linear time.
///
/// The source is a POSIX extended expression over bytes, with the extensions of TRE, the library that Redis uses: `\d`, `\s`, `\w`, `\b`, `\<`, `\>`,
/// `\xHH`, `\Q...\E`, `(?i)` and `(?:...)`. Every byte and bracket becomes an explicit set of bytes, so RE2/J's own rules for case and Unicode never apply.
///
/// Thread: one object for each expression.
final class RegexSyntax {
    private static final int REPEAT_MAX = 255;

    /// How many sets and operators an expression may have once its counted repetitions are written out. RE2/J recurses that deep.
    private static final int SIZE_MAX = 4096;

    private static final int END = -1;
    private static final String EMPTY = "(?:)";

    private static final Map<String, String> CLASSES =
            Map.ofEntries(
                    Map.entry("alnum", "09AZaz"),
                    Map.entry("alpha", "AZaz"),
                    Map.entry("blank", "\t\t  "),
                    Map.entry("cntrl", "\0\037\177\177"),
                    Map.entry("digit", "09"),
                    Map.entry("graph", "!~"),
                    Map.entry("lower", "az"),
                    Map.entry("print", " ~"),
                    Map.entry("punct", "!/:@[`{~"),
                    Map.entry("space", "\t\r  "),
                    Map.entry("upper", "AZ"),
                    Map.entry("xdigit", "09AFaf"));

    /// A translated expression, or a part of it.
    ///
    /// @param text in the syntax of RE2/J
    /// @param ends what it is in the [RegexFilter]
    record Part(String text, long size, Ends ends) {
        /// A part that takes no byte.
        Part(String text, long size) {
            this(text, size, Ends.EMPTY);
        }

        Part {
            if (size > SIZE_MAX) {
                throw invalid(
                        "more than "
                                + SIZE_MAX
                                + " elements with its repetitions; use lower counts in {}");
            }
        }
    }

    private final String source;
    private final RegexFilter filter;
    private int at;
    private boolean ignoreCase;
    private boolean quoting;
    private int depth;

    private RegexSyntax(String source, boolean ignoreCase, RegexFilter filter) {
        this.source = source;
        this.filter = filter;
        this.ignoreCase = ignoreCase;
    }

    /// @param source one char for each byte
    /// @param filter a new one, which gets the places of the expression
    /// @throws CommandException when it is invalid
    static Part toRe2(String source, boolean ignoreCase, RegexFilter filter) {
        return new RegexSyntax(source, ignoreCase, filter).alternatives();
    }

    private Part alternatives() {
        var text = new StringBuilder();
        long size = 0;
        Ends earlier = Ends.NOTHING;
        Ends current = Ends.EMPTY;
        while (peek() != END && (quoting || depth == 0 || peek() != ')')) {
            boolean branch = !quoting && take("|");
            Part part = branch ? new Part("|", 1) : repeated(atom());
            earlier = branch ? earlier.or(current) : earlier;
            current = branch ? Ends.EMPTY : filter.sequence(current, part.ends);
            text.append(part.text);
            size += part.size;
        }
        return new Part(text.toString(), size, earlier.or(current));
    }

    private Part atom() {
        if (quoting) {
            return quoted();
        }
        if (isRepetition(peek())) {
            return new Part(EMPTY, 1);
        }
        char c = source.charAt(at++);
        return switch (c) {
            case '(' -> group();
            case '[' -> bracket();
            case '\\' -> escaped();
            case '.' -> set(new BitSet(), true);
            case '^' -> new Part("\\A", 1, filter.start());
            case '$' -> new Part("\\z", 1, filter.end());
            default -> literal(c);
        };
    }

    private Part quoted() {
        Part part =
                peek() == END || source.startsWith("\\E", at)
                        ? new Part(EMPTY, 1)
                        : literal(source.charAt(at++));
        quoting = !take("\\E");
        return part;
    }

    private Part group() {
        boolean before = ignoreCase;
        if (take("?") && !flags()) {
            // Without a colon, they apply to the rest of the enclosing group.
            Part rest = alternatives();
            ignoreCase = before;
            return new Part("(?:" + rest.text + ")", rest.size, rest.ends);
        }
        depth++;
        Part inner = alternatives();
        if (!take(")")) {
            throw invalid("Missing ')'");
        }
        depth--;
        ignoreCase = before;
        return new Part("(?:" + inner.text + ")", inner.size + 1, inner.ends);
    }

    /// Reads what follows `(?`. The flags `r` and `U` only choose between matches.
    ///
    /// @return whether a group follows
    private boolean flags() {
        boolean on = true;
        while (true) {
            switch (next()) {
                case 'i' -> ignoreCase = on;
                case '-' -> on = false;
                case 'r', 'U' -> {}
                case ':' -> {
                    return true;
                }
                case ')' -> {
                    return false;
                }
                default -> throw invalid("Invalid regexp");
            }
        }
    }

    private Part escaped() {
        int c = next();
        return switch (c) {
            case END -> throw invalid("Trailing backslash");
            case 'a' -> literal(7);
            case 'e' -> literal(27);
            case 'f' -> literal('\f');
            case 'n' -> literal('\n');
            case 'r' -> literal('\r');
            case 't' -> literal('\t');
            case 'd', 'D' -> set(ranges("09"), c == 'D');
            case 's', 'S' -> set(ranges("\t\r  "), c == 'S');
            case 'w', 'W' -> set(ranges("09AZ__az"), c == 'W');
            case 'b', '<', '>' -> new Part("\\b", 1);
            case 'B' -> new Part("\\B", 1);
            case 'x' -> hexadecimal();
            case 'Q' -> quoted();
            default -> {
                if (c >= '0' && c <= '9') {
                    throw new CommandException(
                            RespError.of(
                                    "ERR regular expression backreferences are not supported"));
                }
                yield literal(c);
            }
        };
    }

    private Part hexadecimal() {
        boolean braces = take("{");
        int value = 0;
        for (int digits = 0; (braces || digits < 2) && HexFormat.isHexDigit(peek()); digits++) {
            value = Math.min(0x100, value * 16 + HexFormat.fromHexDigit(next()));
        }
        if (braces && !take("}")) {
            throw invalid("Missing '}'");
        }
        // A byte that is named by its number has no other case.
        var members = new BitSet();
        members.set(value);
        return new Part("\\x{" + Integer.toHexString(value) + "}", 1, filter.anyOf(members));
    }

    /// A backslash has no special meaning in brackets.
    private Part bracket() {
        boolean negated = take("^");
        var members = new BitSet();
        int start = at;
        while (at == start || !take("]")) {
            if (peek() == END) {
                throw invalid("Missing ']'");
            }
            if (at + 2 < source.length()
                    && source.charAt(at + 1) == '-'
                    && source.charAt(at + 2) != ']') {
                if (source.charAt(at) > source.charAt(at + 2)) {
                    throw invalid("Invalid character range");
                }
                members.or(ranges("" + source.charAt(at) + source.charAt(at + 2)));
                at += 3;
            } else if (take("[.") || take("[=")) {
                throw invalid("Unknown collating element");
            } else if (take("[:")) {
                members.or(namedClass());
            } else if (peek() == '-'
                    && at != start
                    && at + 1 < source.length()
                    && source.charAt(at + 1) != ']') {
                throw invalid("Invalid character range");
            } else {
                members.set(next());
            }
        }
        return set(members, negated);
    }

    private BitSet namedClass() {
        int end = source.indexOf(":]", at);
        String bounds = end < 0 ? null : CLASSES.get(source.substring(at, end));
        if (bounds == null) {
            throw invalid("Unknown character class name");
        }
        at = end + 2;
        return ranges(bounds);
    }

    private Part repeated(Part atom) {
        Part part = atom;
        while (!quoting && isRepetition(peek())) {
            int operator = next();
            part =
                    operator == '{'
                            ? counted(part)
                            : new Part(
                                    "(?:" + part.text + ")" + (char) operator,
                                    part.size + 1,
                                    filter.repetition(part.ends, operator != '+', operator != '?'));
            // A question mark asks for the shortest match, which makes no difference here.
            if (!take("?") && (peek() == '*' || peek() == '+')) {
                throw invalid("Invalid use of repetition operators");
            }
        }
        return part;
    }

    private Part counted(Part part) {
        int start = at;
        int min = number();
        int max = take(",") ? number() : min;
        if (max != END && min > max) {
            throw invalid("Invalid contents of {}");
        }
        if (Math.max(min, max) > REPEAT_MAX) {
            throw invalid("Maximum repetition in {} larger than " + REPEAT_MAX);
        }
        if (peek() == END) {
            throw invalid("Missing '}'");
        }
        if (at == start || !take("}")) {
            throw invalid("Invalid contents of {}");
        }
        String counts = Math.max(0, min) + "," + (max == END ? "" : max);
        return new Part(
                "(?:" + part.text + "){" + counts + "}",
                (part.size + 1) * Math.max(1, Math.max(min, max)),
                filter.repetition(part.ends, min <= 0, max == END || max > 1));
    }

    /// {@return the next decimal number, at most one above [#REPEAT_MAX], or [#END] if there is none}
    private int number() {
        int number = END;
        while (peek() >= '0' && peek() <= '9') {
            number = Math.min(REPEAT_MAX + 1, Math.max(0, number) * 10 + (next() - '0'));
        }
        return number;
    }

    private static boolean isRepetition(int c) {
        return c == '*' || c == '+' || c == '?' || c == '{';
    }

    private Part literal(int c) {
        var members = new BitSet();
        members.set(c);
        return set(members, false);
    }

    /// @param bounds the first and the last byte of each range
    private static BitSet ranges(String bounds) {
        var members = new BitSet();
        for (int i = 0; i < bounds.length(); i += 2) {
            members.set(bounds.charAt(i), bounds.charAt(i + 1) + 1);
        }
        return members;
    }

    private Part set(BitSet members, boolean negated) {
        for (char c = 'a'; ignoreCase && c <= 'z'; c++) {
            if (members.get(c) || members.get(Character.toUpperCase(c))) {
                members.set(c);
                members.set(Character.toUpperCase(c));
            }
        }
        if (negated) {
            // No text has the char 0x100, and with it the set is never empty.
            members.flip(0, 0x101);
        }
        var text = new StringBuilder("[");
        for (int from = members.nextSetBit(0); from >= 0; ) {
            int end = members.nextClearBit(from);
            text.append("\\x{")
                    .append(Integer.toHexString(from))
                    .append("}-\\x{")
                    .append(Integer.toHexString(end - 1))
                    .append('}');
            from = members.nextSetBit(end);
        }
        return new Part(text.append(']').toString(), 1, filter.anyOf(members));
    }

    private int peek() {
        return at < source.length() ? source.charAt(at) : END;
    }

    private int next() {
        return at < source.length() ? source.charAt(at++) : END;
    }

    private boolean take(String text) {
        boolean there = source.startsWith(text, at);
        at += there ? text.length() : 0;
        return there;
    }

    private static CommandException invalid(String reason) {
        return new CommandException(RespError.of("ERR invalid regular expression: " + reason));
    }
}
