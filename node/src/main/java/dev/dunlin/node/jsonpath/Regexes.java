// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.dunlin.node.jsonpath.Condition.Operator;
import dev.dunlin.store.value.json.JsonException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The regular expressions of filters. RE2/J matches in linear time. An invalid expression matches nothing, as in
/// Redis and the RFC.
///
/// Thread: the node's loop. It keeps the last compiled expressions.
final class Regexes {
    /// The bytes of an expression once its counted repetitions are written out. RE2/J recurses that deep.
    static final int SIZE_MAX = 2048;

    private static final int COMPILE_STEPS_PER_BYTE = 1000;

    private static final Pattern COUNT = Pattern.compile("\\{(?:\\d+,)?(\\d{1,9}),?\\}");
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");

    /// RE2/J never finishes the case folding of U+1C80 to U+1C88. This finds them, and what might include them.
    private static final Pattern UNFOLDABLE =
            Pattern.compile(
                    "[\\x{1c80}-\\x{1c88}]|\\\\x\\{|[\\x00-\\x{1c7f}]-\\\\?[^\\x00-\\x{1c7f}]");

    private record Source(String text, boolean standard) {}

    private final WorkBudget budget;
    private final Map<Source, Optional<Pattern>> compiled = new HashMap<>();
    private long compiledSize;

    Regexes(WorkBudget budget) {
        this.budget = budget;
    }

    boolean test(Operator operator, byte[] regex, byte[] text) {
        requireSize(regex.length);
        var source = new Source(new String(regex, UTF_8), operator != Operator.REGEX);
        Optional<Pattern> known = compiled.get(source);
        Pattern pattern = (known == null ? add(source) : known).orElse(null);
        if (pattern == null) {
            return false;
        }
        budget.spend((text.length + 1L) * pattern.programSize() / 2);
        Matcher matcher = pattern.matcher(text);
        return operator == Operator.MATCH ? matcher.matches() : matcher.find();
    }

    private Optional<Pattern> add(Source source) {
        long size = size(source.text);
        budget.spend(size * COMPILE_STEPS_PER_BYTE);
        if (IGNORES_CASE.matcher(source.text).find() && UNFOLDABLE.matcher(source.text).find()) {
            throw new JsonException(
                    "ERR a regular expression with (?i) must not include U+1C80 to U+1C88, or \\x{...}");
        }
        compiledSize += size;
        if (compiledSize > 2 * SIZE_MAX) {
            compiled.clear();
            compiledSize = size;
        }
        Optional<Pattern> pattern = compile(source);
        compiled.put(source, pattern);
        return pattern;
    }

    /// {@return at least the size} A count after a parenthesis is taken to repeat all that comes before it.
    private static long size(String regex) {
        long size = 0;
        int end = 0;
        for (Matcher count = COUNT.matcher(regex); count.find(); end = count.end()) {
            size += count.start() - end;
            if (!regex.startsWith("\\x", count.start() - 2)
                    || regex.startsWith("\\", count.start() - 3)) {
                long times = Math.max(1, Long.parseLong(count.group(1)));
                size =
                        requireSize(
                                regex.startsWith(")", count.start() - 1)
                                        ? size * times
                                        : size + times);
            }
        }
        return requireSize(size + regex.length() - end);
    }

    private static long requireSize(long size) {
        if (size > SIZE_MAX) {
            throw new JsonException(
                    "ERR a regular expression has more than "
                            + SIZE_MAX
                            + " bytes with its repetitions");
        }
        return size;
    }

    private static Optional<Pattern> compile(Source source) {
        var translated = new StringBuilder();
        boolean escaped = false;
        boolean inClass = false;
        for (int i = 0; i < source.text.length(); i++) {
            char c = source.text.charAt(i);
            if (escaped && c == 'Q') {
                // Only RE2/J has this quoting, which could separate a group from its count.
                return Optional.empty();
            }
            // The dot of RFC 9485 matches no carriage return.
            boolean dot = source.standard && c == '.' && !escaped && !inClass;
            translated.append(dot ? "[^\\n\\r]" : Character.toString(c));
            if (!escaped && (c == '[' || c == ']')) {
                inClass = c == '[';
            }
            escaped = !escaped && c == '\\';
        }
        try {
            return Optional.of(Pattern.compile(translated.toString()));
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
    }
}
