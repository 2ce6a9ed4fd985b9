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
import org.jspecify.annotations.Nullable;

/// The regular expressions of filters. RE2/J matches in linear time. An invalid expression matches nothing, as in
/// Redis and the RFC. One that only RE2/J refuses is an error.
///
/// Thread: the node's loop. It keeps the last compiled expressions.
final class Regexes {
    /// For the bytes of an expression, and for its [RedisRegex#size]. RE2/J recurses that deep.
    static final int SIZE_MAX = 2048;

    private static final int COMPILE_STEPS_PER_BYTE = 1000;

    /// A string of two bytes for each character, and its shortened copy.
    private static final long DECODING_HEAP_PER_BYTE = 4;

    /// The errors of RE2/J for what is invalid in Redis too.
    private static final Pattern INVALID =
            Pattern.compile(
                    "missing |trailing backslash|unexpected \\)|stack underflow|internal error"
                            + "|repeat count|range: `[^\\\\]|`\\(\\?<?[=!]|`\\\\[^uUxb]`");

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");

    /// RE2/J never finishes the case folding of U+1C80 to U+1C88. This finds them, and what might include them.
    private static final Pattern UNFOLDABLE =
            Pattern.compile(
                    "[\\x{1c80}-\\x{1c88}]|\\\\x\\{|[\\x00-\\x{1c7f}]-\\\\?[^\\x00-\\x{1c7f}]");

    /// @param earlier whether it is read as Dunlin 1.1.0 did, which passed it to RE2/J as it was
    private record Source(String text, boolean standard, boolean earlier) {}

    /// @param pattern null if it matches nothing
    /// @param certain see [RedisRegex#isCertain]
    /// @param ambiguous whether another [Dialect] may find other matches
    /// @param testsStart whether it may test for the start of the text or of a line
    private record Compiled(
            @Nullable Pattern pattern, boolean certain, boolean ambiguous, boolean testsStart) {}

    private final WorkBudget budget;
    private final Ambiguity ambiguity;
    private final Map<Source, Compiled> compiled = new HashMap<>();
    private long compiledSize;

    Regexes(WorkBudget budget, Ambiguity ambiguity) {
        this.budget = budget;
        this.ambiguity = ambiguity;
    }

    boolean test(Operator operator, byte[] regex, byte[] text) {
        requireSize(regex.length);
        var source =
                new Source(
                        new String(regex, UTF_8),
                        operator != Operator.REGEX,
                        ambiguity.is(Dialect.DUNLIN_LOG));
        Compiled known = compiled.get(source);
        known = known == null ? add(source) : known;
        if (!known.certain && ambiguity.is(Dialect.REDIS_LOG)) {
            throw new JsonException(
                    "ERR the regular expression may have had other matches in Redis");
        }
        if (known.ambiguous) {
            ambiguity.note();
        }
        Pattern pattern = known.pattern;
        if (pattern == null) {
            return false;
        }
        budget.spend((text.length + 1L) * pattern.programSize() / 2);
        Matcher matcher = matcher(pattern, known.testsStart, text);
        return operator == Operator.MATCH ? matcher.matches() : matcher.find();
    }

    /// In bytes, RE2/J takes each place after a character beyond ASCII for the start of the text. Dunlin 1.1.0 had
    /// those further matches, so its logs keep them.
    private Matcher matcher(Pattern pattern, boolean testsStart, byte[] text) {
        if (testsStart && !isAscii(text)) {
            ambiguity.note();
            if (!ambiguity.is(Dialect.DUNLIN_LOG)) {
                budget.requireHeap(DECODING_HEAP_PER_BYTE * text.length);
                return pattern.matcher(new String(text, UTF_8));
            }
        }
        return pattern.matcher(text);
    }

    private static boolean isAscii(byte[] text) {
        for (byte each : text) {
            if (each < 0) {
                return false;
            }
        }
        return true;
    }

    private Compiled add(Source source) {
        var regex = new RedisRegex(source.text, SIZE_MAX);
        if (source.earlier && regex.size() > SIZE_MAX) {
            // That release accepted such an expression only if it was invalid.
            return new Compiled(null, false, true, false);
        }
        long size = Math.max(source.text.length(), requireSize(regex.size()));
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
        if (regex.unsupported() != null && !source.earlier && !source.standard) {
            throw unsupported(regex.unsupported());
        }
        Pattern pattern = compile(source.earlier ? source.text : regex.text(), source);
        // Dunlin 1.1.0 overestimates the size of an expression with counts, and may refuse it.
        boolean ambiguous =
                pattern == null
                        || !regex.isCertain()
                        || regex.unsupported() != null
                        || source.text.contains("{")
                        || !regex.text().equals(source.text);
        boolean testsStart = source.text.contains("^") || source.text.contains("\\A");
        var result = new Compiled(pattern, regex.isCertain(), ambiguous, testsStart);
        compiled.put(source, result);
        return result;
    }

    private static JsonException unsupported(String what) {
        return new JsonException("ERR the regular expression is not supported: " + what);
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

    private static @Nullable Pattern compile(String text, Source source) {
        var translated = new StringBuilder();
        boolean escaped = false;
        boolean inClass = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (escaped && c == 'Q') {
                // Only RE2/J has this quoting, which could separate a group from its count.
                return null;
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
            return Pattern.compile(translated.toString());
        } catch (PatternSyntaxException refused) {
            if (source.earlier
                    || source.standard
                    || INVALID.matcher(String.valueOf(refused.getMessage())).find()) {
                return null;
            }
            throw unsupported(refused.getDescription());
        }
    }
}
