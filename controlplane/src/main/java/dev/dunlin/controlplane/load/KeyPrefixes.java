// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Guesses at which places the name of a key may have a prefix of its application. Pure.
final class KeyPrefixes {
    static final int DEPTH_MAX = 6;
    static final int BYTES_MAX = 128;

    /// A UUID or a hash. Its first letters are no prefix, unlike the `d` of `d12345678`.
    private static final Pattern HEX_ID = Pattern.compile("(?![a-fA-F]\\d+$)\\p{XDigit}{8,}");

    private KeyPrefixes() {}

    /// {@return the prefixes, the shortest first} One ends after punctuation, or before the first digit of a word.
    ///
    /// @param name one character for each byte
    static List<String> of(String name) {
        List<String> prefixes = new ArrayList<>();
        int limit = Math.min(name.length(), BYTES_MAX);
        for (int at = 0; at < limit && prefixes.size() < DEPTH_MAX; ) {
            int word = at;
            int firstDigit = -1;
            for (; at < limit && !isPunctuation(name.charAt(at)); at++) {
                if (firstDigit < 0 && name.charAt(at) >= '0' && name.charAt(at) <= '9') {
                    firstDigit = at;
                }
            }
            if (firstDigit > word && !HEX_ID.matcher(name).region(word, at).matches()) {
                prefixes.add(name.substring(0, firstDigit));
            }
            int wordEnd = at;
            while (at < limit && isPunctuation(name.charAt(at))) {
                at++;
            }
            // The brace of a leading hash tag says nothing about the application.
            if (at > wordEnd && wordEnd > word && prefixes.size() < DEPTH_MAX) {
                prefixes.add(name.substring(0, at));
            }
        }
        return prefixes;
    }

    /// {@return whether a digit follows this prefix in its keys}
    static boolean precedesDigit(String prefix) {
        return !isPunctuation(prefix.charAt(prefix.length() - 1));
    }

    private static boolean isPunctuation(char c) {
        return c >= ' ' && c <= '~' && !Character.isLetterOrDigit(c);
    }
}
