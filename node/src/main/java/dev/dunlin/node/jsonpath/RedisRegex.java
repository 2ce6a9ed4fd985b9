// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a regular expression in the syntax of Redis, which is that of Rust's regex crate, for RE2/J.
///
/// Thread: one object for each expression.
final class RedisRegex {
    private static final int COUNT_MAX = 1000;

    private static final Pattern COUNT = Pattern.compile("\\{(\\d{1,9})(,(\\d{1,9})?)?\\}");
    private static final Pattern SPACED_COUNT = Pattern.compile("\\{[\\d,]*\\s[\\d\\s,]*\\}");
    private static final Pattern FLAGS = Pattern.compile("\\(\\?([a-zA-Z]*)(-[a-zA-Z]*)?([:)])");
    private static final Pattern ESCAPE =
            Pattern.compile("(?s)\\\\(?:[pPx]\\{[^}]*\\}|[pP].|x[0-9a-fA-F]{2}|.)?");
    private static final Pattern CLASS_START = Pattern.compile("\\[\\^?\\]?");
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]+:\\]");

    /// What the two engines read differently, or only one accepts: a range from `]`, a count with a leading zero, a
    /// group's name that begins with a digit, and flags that are empty, named twice or repeated.
    private static final Pattern DISPUTED =
            Pattern.compile(
                    "\\[\\^?\\]-|[{,]0\\d|\\(\\?P?<\\d|\\(\\?\\)"
                            + "|\\(\\?[a-zA-Z-]{0,8}([a-zA-Z])[a-zA-Z-]{0,8}\\1|\\(\\?[a-zA-Z-]*\\)[*+?{]");

    /// A place in the translation, and the size up to there.
    private record Position(int index, long size) {}

    private final String source;
    private final StringBuilder text = new StringBuilder();
    private final Deque<Position> groups = new ArrayDeque<>();

    /// The start of what a count would repeat.
    private Position atom = new Position(0, 0);

    private int at;
    private long size;
    private boolean certain = true;
    private @Nullable String unsupported;

    /// @param sizeMax reading stops beyond this [#size]
    RedisRegex(String source, int sizeMax) {
        this.source = source;
        while (at < source.length() && size <= sizeMax) {
            next(sizeMax);
        }
    }

    /// {@return the expression for RE2/J}
    String text() {
        return text.toString();
    }

    /// {@return the number of characters, classes and operators, once counted repetitions are written out}
    long size() {
        return size;
    }

    /// {@return what it has that RE2/J would read in another way, or null}
    @Nullable String unsupported() {
        return unsupported;
    }

    /// {@return whether Redis is known to find the same matches} Redis 8.8 finds none if the path has an escape or a
    /// quote in the expression, and its `\w` is not limited to ASCII.
    boolean isCertain() {
        return certain
                && !DISPUTED.matcher(source).find()
                && source.chars().noneMatch(c -> c == '\\' || c == '"' || c == '\'');
    }

    private void next(int sizeMax) {
        Matcher count = take(COUNT);
        if (count != null) {
            repeat(count, sizeMax);
            return;
        }
        var here = new Position(text.length(), size++);
        Matcher flags = take(FLAGS);
        if (flags != null) {
            flags(flags, here);
            return;
        }
        int from = at;
        char first = source.charAt(at);
        if (take(CLASS_START) != null) {
            skipClass();
        } else {
            skipCharacter();
        }
        text.append(source, from, at);
        certain &= first != '{';
        if (SPACED_COUNT.matcher(source).region(from, source.length()).lookingAt()) {
            unsupported = "spaces in a count";
        }
        switch (first) {
            case '(' -> groups.push(here);
            case ')' -> atom = groups.isEmpty() ? here : groups.pop();
            case '*', '+', '?' -> {}
            default -> atom = here;
        }
    }

    /// The flag `u` is left out, because it is always on.
    private void flags(Matcher flags, Position here) {
        String wanted = flags.group(1).replace("u", "") + Objects.toString(flags.group(2), "");
        boolean opens = flags.group(3).equals(":");
        if (opens) {
            groups.push(here);
        }
        if (wanted.chars().anyMatch(flag -> "xRu".indexOf(flag) >= 0)) {
            unsupported = "the flags x, R and -u";
        }
        text.append("(?").append(wanted).append(flags.group(3));
    }

    private void skipCharacter() {
        if (take(ESCAPE) == null) {
            at = source.offsetByCodePoints(at, 1);
        }
    }

    private void skipClass() {
        while (at < source.length() && source.charAt(at) != ']') {
            if (take(NAMED_CLASS) == null) {
                if (source.startsWith("&&", at)
                        || source.startsWith("--", at)
                        || source.startsWith("~~", at)) {
                    unsupported = "operations on classes";
                }
                certain &= source.charAt(at) != '[';
                skipCharacter();
            }
        }
        at = Math.min(at + 1, source.length());
    }

    /// A count above the limit of RE2/J becomes several.
    private void repeat(Matcher count, int sizeMax) {
        int least = Integer.parseInt(count.group(1));
        int most = count.group(3) == null ? least : Integer.parseInt(count.group(3));
        size = atom.size + (size - atom.size) * Math.max(1, most);
        if (most <= COUNT_MAX || least > most || size > sizeMax || size == atom.size) {
            text.append(count.group());
            return;
        }
        String repeated = text.substring(atom.index);
        for (; most > COUNT_MAX; most -= COUNT_MAX) {
            int part = Math.min(least, COUNT_MAX);
            text.append('{')
                    .append(part)
                    .append(',')
                    .append(COUNT_MAX)
                    .append('}')
                    .append(repeated);
            least -= part;
        }
        text.append('{')
                .append(least)
                .append(count.group().endsWith(",}") ? ",}" : "," + most + "}");
    }

    private @Nullable Matcher take(Pattern token) {
        Matcher matcher = token.matcher(source).region(at, source.length());
        if (!matcher.lookingAt()) {
            return null;
        }
        at = matcher.end();
        return matcher;
    }
}
