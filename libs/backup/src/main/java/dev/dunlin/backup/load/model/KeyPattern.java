// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.codec.Glob;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A pattern for keys, as in SCAN MATCH. `\xNN` stands for that byte, because keys are printed that way.
///
/// Thread: any.
public final class KeyPattern {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|.)");

    private final String text;
    private final Glob glob;
    private volatile boolean matched;

    public KeyPattern(String pattern) {
        text = pattern;
        String bytes = new String(pattern.getBytes(UTF_8), ISO_8859_1);
        glob = new Glob(ESCAPE.matcher(bytes).replaceAll(KeyPattern::forGlob).getBytes(ISO_8859_1));
    }

    private static String forGlob(MatchResult escape) {
        String hex = escape.group(1);
        return Matcher.quoteReplacement(
                hex == null ? escape.group() : "\\" + (char) Integer.parseInt(hex, 16));
    }

    /// {@return the pattern for all keys that no user has typed, and so cannot be mistyped}
    static KeyPattern implied() {
        var all = new KeyPattern("*");
        all.matched = true;
        return all;
    }

    /// Same as [#matches], but it does not count for [#hasMatched].
    synchronized boolean wouldMatch(byte[] key) {
        return glob.matchesAll() || glob.matches(key);
    }

    public boolean matches(byte[] key) {
        boolean matches = wouldMatch(key);
        if (matches && !matched) {
            matched = true;
        }
        return matches;
    }

    boolean hasMatched() {
        return matched;
    }

    String text() {
        return text;
    }
}
