// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;

/// Matches a pattern of Lua, such as `(%a+)=(%d*)`, against a string.
///
/// It tries one way after the other, so a bad pattern may take very long. Therefore each attempt counts as a step of the script.
final class LuaPattern {
    static final int NO_MATCH = -1;

    private static final int CAPTURES_MAX = 32;

    /// How many choices may be open at once, so that the stack has room.
    private static final int DEPTH_MAX = 20_000;

    /// In place of a length: the capture is not closed yet, or it is `()`, which captures a position.
    private static final int OPEN = -1;

    private static final int POSITION = -2;

    private final LuaState state;
    private final byte[] text;
    private final byte[] pattern;
    private final int patternEnd;
    private final int[] starts = new int[CAPTURES_MAX];
    private final int[] lengths = new int[CAPTURES_MAX];
    private int captures;
    private int depth;

    LuaPattern(LuaState state, LuaString text, LuaString pattern) {
        this.state = state;
        this.text = text.bytes();
        this.pattern = pattern.bytes();
        // As in C, a zero byte ends the pattern. `%z` matches one.
        int end = 0;
        while (end < this.pattern.length && this.pattern[end] != 0) {
            end++;
        }
        this.patternEnd = end;
    }

    /// Matches the pattern from `from` on against the text from `at` on.
    ///
    /// @return where the match ends, or [#NO_MATCH]
    int match(int at, int from) {
        state.step();
        captures = 0;
        depth = 0;
        return go(at, from);
    }

    private int at(int position) {
        return position < patternEnd ? pattern[position] : 0;
    }

    private int go(int start, int from) {
        if (++depth > DEPTH_MAX) {
            throw LuaError.inBuiltin("pattern too complex");
        }
        int end = matchItems(start, from);
        depth--;
        return end;
    }

    private int matchItems(int start, int from) {
        int s = start;
        int p = from;
        while (p < patternEnd) {
            state.step();
            int c = pattern[p];
            if (c == '(') {
                return at(p + 1) == ')' ? open(s, p + 2, POSITION) : open(s, p + 1, OPEN);
            }
            if (c == ')') {
                return close(s, p + 1);
            }
            if (c == '$' && p + 1 == patternEnd) {
                return s == text.length ? s : NO_MATCH;
            }
            int next = at(p + 1);
            if (c == '%' && next == 'b') {
                s = balanced(s, p + 2);
                p += 4;
            } else if (c == '%' && next == 'f') {
                p = frontier(s, p + 2);
                s = p < 0 ? NO_MATCH : s;
            } else if (c == '%' && next >= '0' && next <= '9') {
                s = repeated(s, next);
                p += 2;
            } else {
                int end = endOfItem(p);
                boolean matches = s < text.length && matches(text[s] & 0xFF, p, end);
                switch (at(end)) {
                    case '?' -> {
                        int result = matches ? go(s + 1, end + 1) : NO_MATCH;
                        if (result != NO_MATCH) {
                            return result;
                        }
                        p = end + 1;
                        continue;
                    }
                    case '*' -> {
                        return longest(s, p, end);
                    }
                    case '+' -> {
                        return matches ? longest(s + 1, p, end) : NO_MATCH;
                    }
                    case '-' -> {
                        return shortest(s, p, end);
                    }
                    default -> {
                        s = matches ? s + 1 : NO_MATCH;
                        p = end;
                    }
                }
            }
            if (s == NO_MATCH) {
                return NO_MATCH;
            }
        }
        return s;
    }

    private int longest(int s, int p, int end) {
        int count = 0;
        while (s + count < text.length && matches(text[s + count] & 0xFF, p, end)) {
            count++;
            state.step();
        }
        for (; count >= 0; count--) {
            int result = go(s + count, end + 1);
            if (result != NO_MATCH) {
                return result;
            }
        }
        return NO_MATCH;
    }

    private int shortest(int start, int p, int end) {
        int s = start;
        while (true) {
            int result = go(s, end + 1);
            if (result != NO_MATCH) {
                return result;
            }
            if (s >= text.length || !matches(text[s] & 0xFF, p, end)) {
                return NO_MATCH;
            }
            s++;
        }
    }

    private int open(int s, int p, int kind) {
        if (captures >= CAPTURES_MAX) {
            throw LuaError.inBuiltin("too many captures");
        }
        starts[captures] = s;
        lengths[captures] = kind;
        captures++;
        int result = go(s, p);
        if (result == NO_MATCH) {
            captures--;
        }
        return result;
    }

    private int close(int s, int p) {
        int capture = captures - 1;
        while (capture >= 0 && lengths[capture] != OPEN) {
            capture--;
        }
        if (capture < 0) {
            throw LuaError.inBuiltin("invalid pattern capture");
        }
        lengths[capture] = s - starts[capture];
        int result = go(s, p);
        if (result == NO_MATCH) {
            lengths[capture] = OPEN;
        }
        return result;
    }

    private int balanced(int start, int p) {
        if (at(p) == 0 || at(p + 1) == 0) {
            throw LuaError.inBuiltin("unbalanced pattern");
        }
        if (start >= text.length || text[start] != pattern[p]) {
            return NO_MATCH;
        }
        int depth = 1;
        for (int s = start + 1; s < text.length; s++) {
            if (text[s] == pattern[p + 1]) {
                if (--depth == 0) {
                    return s + 1;
                }
            } else if (text[s] == pattern[p]) {
                depth++;
            }
        }
        return NO_MATCH;
    }

    /// {@return the position after the set, or -1 when the border is not here}
    private int frontier(int s, int p) {
        if (at(p) != '[') {
            throw LuaError.inBuiltin("missing '[' after '%f' in pattern");
        }
        int end = endOfItem(p);
        int before = s == 0 ? 0 : text[s - 1] & 0xFF;
        int here = s < text.length ? text[s] & 0xFF : 0;
        return !matchesSet(before, p, end - 1) && matchesSet(here, p, end - 1) ? end : NO_MATCH;
    }

    private int repeated(int s, int digit) {
        int capture = digit - '1';
        if (capture < 0 || capture >= captures || lengths[capture] == OPEN) {
            throw LuaError.inBuiltin("invalid capture index");
        }
        int length = Math.max(0, lengths[capture]);
        boolean same =
                text.length - s >= length
                        && java.util.Arrays.equals(
                                text,
                                starts[capture],
                                starts[capture] + length,
                                text,
                                s,
                                s + length);
        return same ? s + length : NO_MATCH;
    }

    private int endOfItem(int start) {
        int p = start + 1;
        if (pattern[start] == '%') {
            if (p >= patternEnd) {
                throw LuaError.inBuiltin("malformed pattern (ends with '%')");
            }
            return p + 1;
        }
        if (pattern[start] == '[') {
            if (at(p) == '^') {
                p++;
            }
            do {
                if (p >= patternEnd) {
                    throw LuaError.inBuiltin("malformed pattern (missing ']')");
                }
                // The first bracket of a set may be one of its characters.
                if (pattern[p++] == '%' && p < patternEnd) {
                    p++;
                }
            } while (at(p) != ']');
            return p + 1;
        }
        return p;
    }

    private boolean matches(int c, int p, int end) {
        return switch (pattern[p]) {
            case '.' -> true;
            case '%' -> isInClass(c, pattern[p + 1]);
            case '[' -> matchesSet(c, p, end - 1);
            default -> (pattern[p] & 0xFF) == c;
        };
    }

    /// @param last position of the closing bracket
    private boolean matchesSet(int c, int first, int last) {
        boolean wanted = true;
        int p = first + 1;
        if (pattern[p] == '^') {
            wanted = false;
            p++;
        }
        for (; p < last; p++) {
            if (pattern[p] == '%') {
                p++;
                if (isInClass(c, pattern[p])) {
                    return wanted;
                }
            } else if (pattern[p + 1] == '-' && p + 2 < last) {
                if ((pattern[p] & 0xFF) <= c && c <= (pattern[p + 2] & 0xFF)) {
                    return wanted;
                }
                p += 2;
            } else if ((pattern[p] & 0xFF) == c) {
                return wanted;
            }
        }
        return !wanted;
    }

    private static boolean isInClass(int c, int name) {
        boolean lower = c >= 'a' && c <= 'z';
        boolean upper = c >= 'A' && c <= 'Z';
        boolean digit = c >= '0' && c <= '9';
        boolean member =
                switch (name | 0x20) {
                    case 'a' -> lower || upper;
                    case 'c' -> c < ' ' || c == 127;
                    case 'd' -> digit;
                    case 'l' -> lower;
                    case 'p' -> c > ' ' && c < 127 && !lower && !upper && !digit;
                    case 's' -> c == ' ' || (c >= '\t' && c <= '\r');
                    case 'u' -> upper;
                    case 'w' -> lower || upper || digit;
                    case 'x' -> digit || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
                    default -> c == 0;
                };
        boolean isClass = name >= 'A' && "acdlpsuwxz".indexOf(name | 0x20) >= 0;
        return isClass ? member == (name >= 'a') : (name & 0xFF) == c;
    }

    // Captures

    int captures() {
        return captures;
    }

    /// {@return a capture, or the whole match if there are none}
    Object capture(int number, int start, int end) {
        if (number >= captures) {
            if (number != 0) {
                throw LuaError.inBuiltin("invalid capture index");
            }
            return part(start, end);
        }
        int length = lengths[number];
        if (length == OPEN) {
            throw LuaError.inBuiltin("unfinished capture");
        }
        return length == POSITION
                ? (Object) (starts[number] + 1.0)
                : part(starts[number], starts[number] + length);
    }

    void writeWhole(LuaBuffer out, int start, int end) {
        out.write(text, start, end);
    }

    private LuaString part(int start, int end) {
        return LuaString.copy(state, text, start, end);
    }

    /// {@return all captures, or the whole match if there are none}
    Object[] all(int start, int end) {
        Object[] all = new Object[Math.max(1, captures)];
        for (int i = 0; i < all.length; i++) {
            all[i] = capture(i, start, end);
        }
        return all;
    }
}
