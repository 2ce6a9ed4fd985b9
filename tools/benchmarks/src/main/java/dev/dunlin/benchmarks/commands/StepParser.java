// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the steps in one line of a table.
///
/// Thread: one; each object reads once.
final class StepParser {
    private static final Pattern TOKEN =
            Pattern.compile("'[^']*'|\\{[^ :]+:|[}`]|(?<=^|; )~|[^ }`]+");
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\$(?:([a-z]+)|(?=\\())(?:\\(([^)]*)\\))?");
    private static final Pattern TIMES = Pattern.compile("[n0-9][-+*/n0-9]*\\*");

    private final String line;
    private final Matcher tokens;
    private String token = "";

    private StepParser(String line) {
        this.line = line;
        tokens = TOKEN.matcher(line);
    }

    /// @throws IllegalArgumentException when the line is malformed
    static List<Step> parse(String line) {
        var parser = new StepParser(line);
        List<Step> steps = new ArrayList<>();
        do {
            parser.advance();
            steps.add(parser.step());
        } while (parser.token.equals(";"));
        if (!parser.token.isEmpty()) {
            throw new IllegalArgumentException("unexpected " + parser.token);
        }
        return List.copyOf(steps);
    }

    private Step step() {
        int start = position();
        boolean aside = take("~");
        String times = "1";
        if (TIMES.matcher(token).matches()) {
            times = token.substring(0, token.length() - 1);
            advance();
        }
        boolean ownClient = take("@client");
        List<Word> words = words("?");
        String text = line.substring(start, position()).strip();
        return new Step(text, times, words, aside, ownClient, take("?"));
    }

    private List<Word> words(String end) {
        List<Word> words = new ArrayList<>();
        while (!List.of("", ";", "}", end).contains(token)) {
            String first = token;
            advance();
            if (first.equals("`")) {
                words.add(new Word.Answer(enclosed("`")));
            } else if (first.startsWith("{")) {
                words.add(new Word.Repeated(inner(first), enclosed("}")));
            } else {
                words.add(text(first.startsWith("'") ? inner(first).replace("\\n", "\n") : first));
            }
        }
        if (words.isEmpty()) {
            throw new IllegalArgumentException("a command is missing");
        }
        return List.copyOf(words);
    }

    private List<Word> enclosed(String end) {
        List<Word> words = words(end);
        if (!take(end)) {
            throw new IllegalArgumentException(end + " is missing");
        }
        return words;
    }

    private static String inner(String token) {
        return token.substring(1, token.length() - 1);
    }

    private static Word text(String text) {
        List<Word.Part> parts = new ArrayList<>();
        Matcher found = PLACEHOLDER.matcher(text);
        int at = 0;
        while (found.find()) {
            parts.add(
                    new Word.Part(
                            text.substring(at, found.start()),
                            found.group(1) == null ? "=" : found.group(1),
                            found.group(2) == null ? "" : found.group(2)));
            at = found.end();
        }
        parts.add(new Word.Part(text.substring(at), "", ""));
        return new Word.Text(List.copyOf(parts));
    }

    private boolean take(String wanted) {
        boolean there = token.equals(wanted);
        if (there) {
            advance();
        }
        return there;
    }

    private int position() {
        return token.isEmpty() ? line.length() : tokens.start();
    }

    private void advance() {
        token = tokens.find() ? tokens.group() : "";
    }
}
