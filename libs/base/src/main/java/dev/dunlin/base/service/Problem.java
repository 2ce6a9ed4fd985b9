// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.feed.Fields;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.stream.Stream;

/// Something that an operator should know about a follower or a rehearsal.
///
/// @param next the next step; may be empty
public record Problem(Kind kind, String what, String next) {
    public static final String BOTH_ACTIVE = "both clusters accept writes";

    private static final int CHARACTERS_MAX = 600;

    /// Each has its own finding.
    public enum Kind {
        /// The work, or a part of it, fails.
        ERROR("error"),
        /// Objects of the archive are missing or damaged.
        DAMAGE("damage"),
        /// The store lacks a feature, and the archive works without it.
        LIMIT("limit");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }
    }

    /// The texts may quote other servers, and reach terminals. So each becomes one line of a limited length.
    public Problem {
        what = line(what);
        next = line(next);
    }

    private static String line(String text) {
        String cut =
                text.length() <= CHARACTERS_MAX
                        ? text
                        : text.substring(0, CHARACTERS_MAX - 3) + "...";
        return cut.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", " ");
    }

    /// {@return both texts, for people}
    public String sentence() {
        return next.isEmpty() ? what : what + ". Next: " + next;
    }

    /// A kind of a later release counts as an error.
    static Problem parse(String text) {
        String[] parts = Fields.split(text, "/", 3);
        return new Problem(
                Stream.of(Kind.values())
                        .filter(known -> known.word.equals(parts[0]))
                        .findAny()
                        .orElse(Kind.ERROR),
                URLDecoder.decode(parts[1], UTF_8),
                URLDecoder.decode(parts[2], UTF_8));
    }

    String encode() {
        return kind.word
                + "/"
                + URLEncoder.encode(what, UTF_8)
                + "/"
                + URLEncoder.encode(next, UTF_8);
    }

    /// {@return whether a follower has found two active clusters} It is no [Kind], because earlier releases report only the text.
    public boolean isBothActive() {
        return what.contains(BOTH_ACTIVE);
    }
}
