// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.cluster.Fields;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Stream;

/// Something that an operator should know about a follower or a rehearsal.
///
/// @param advice the next step; may be empty
/// @param code [Code#NONE] unless its kind is [Kind#ERROR]
public record Problem(Kind kind, Advice statement, Advice advice, Code code) {
    /// How the texts of [Code#BOTH_ACTIVE] begin.
    public static final String BOTH_ACTIVE = "both clusters accept writes";

    private static final int CHARACTERS_MAX = 600;

    /// Each has its own finding.
    public enum Kind {
        /// The work, or a part of it, fails.
        ERROR("error"),
        /// Objects of the archive are missing or damaged.
        DAMAGE("damage"),
        /// The store lacks a feature, and the archive works without it.
        LIMIT("limit"),
        /// The archive lacks the writes of some time.
        GAP("gap"),
        /// The archive's directory has no room for another base backup.
        SPACE("space"),
        /// The archive is on the file system of a node.
        SHARED_DISK("shared-disk");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }
    }

    /// An error that puts data at stake. It is sent in place of the kind.
    public enum Code {
        NONE(""),
        BOTH_ACTIVE("both-active"),
        /// The standby keeps slots, because it may have the only copy of writes.
        SOURCE_LACKS_WRITES("source-lacks-writes");

        private final String word;

        Code(String word) {
            this.word = word;
        }
    }

    public Problem(Kind kind, String what, String next) {
        this(kind, what, next, Code.NONE);
    }

    public Problem(Kind kind, String what, String next, Code code) {
        this(kind, Advice.of(what), Advice.of(next), code);
    }

    public Problem(Kind kind, Advice what, Advice next) {
        this(kind, what, next, Code.NONE);
    }

    /// The texts may quote other servers, and reach terminals. So each becomes one line of a limited length.
    public Problem {
        statement = line(statement);
        advice = line(advice);
    }

    /// {@return the statement as plain text}
    public String what() {
        return statement.text();
    }

    /// {@return the next step as plain text}
    public String next() {
        return advice.text();
    }

    /// It cuts between commands, because half of one might do something else.
    private static Advice line(Advice whole) {
        var kept = new Advice.Builder();
        int room = CHARACTERS_MAX;
        for (Advice part : whole.parts()) {
            String text = part.text().replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", " ");
            if (whole.text().length() > CHARACTERS_MAX && text.length() > room - 3) {
                return kept.append(
                                part instanceof AdvisedCommand ? "" : text.substring(0, room - 3))
                        .append("...")
                        .build();
            }
            kept.append(text.equals(part.text()) ? part : text);
            room -= text.length();
        }
        return kept.build();
    }

    /// {@return both texts, for people}
    public Advice message() {
        return advice.isEmpty() ? statement : Advice.of(statement, ". Next: ", advice);
    }

    public String sentence() {
        return message().text();
    }

    /// {@return whether it may advise a command} A very long report comes without the typed form.
    public boolean hasCommands() {
        return sentence().contains(Advice.PROGRAM);
    }

    /// A standby's follower reports to both clusters, so its commands may be meant for the other one.
    public String whatWithoutAdvice() {
        return what().split("Next:|" + Advice.PROGRAM + " ", 2)[0].replaceFirst("[.;: ]+$", "");
    }

    /// A kind of a later release counts as an error.
    ///
    /// @param typed as for [AdviceCodec#decode]
    static Problem parse(String text, List<String> typed) {
        String[] parts = Fields.split(text, "/", 3);
        String what = URLDecoder.decode(parts[1], UTF_8);
        // A follower also reports this as its reason to wait, which has no code.
        Code byText = what.startsWith(BOTH_ACTIVE) ? Code.BOTH_ACTIVE : Code.NONE;
        return new Problem(
                Stream.of(Kind.values())
                        .filter(known -> known.word.equals(parts[0]))
                        .findAny()
                        .orElse(Kind.ERROR),
                AdviceCodec.decode(what, typed),
                AdviceCodec.decode(URLDecoder.decode(parts[2], UTF_8), typed),
                Stream.of(Code.values())
                        .filter(known -> known.word.equals(parts[0]))
                        .findAny()
                        .orElse(byText));
    }

    String encode() {
        return (code == Code.NONE ? kind.word : code.word)
                + "/"
                + URLEncoder.encode(what(), UTF_8)
                + "/"
                + URLEncoder.encode(next(), UTF_8);
    }
}
