// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.base.text.PlainText;
import dev.dunlin.cli.base.CliException;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces `@FILE` by the words in that file, and `@@` by `@`. picocli would take a byte order mark or a pasted non-breaking space for a
/// part of a word, and a `#` inside a word for a comment. A pattern would then silently match other keys.
final class ArgumentFiles {
    private static final int BYTES_MAX = 64 << 20;
    private static final int DEPTH_MAX = 8;

    private static final Pattern QUOTED =
            Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'");
    private static final Pattern WORD =
            Pattern.compile("(?:[^\\s\"']|" + QUOTED + ")++|(?<unclosed>[\"'])");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    private ArgumentFiles() {}

    static String[] expand(String... args) throws CliException {
        // A key or an argument of a node's command may begin with @.
        return args.length > 0 && List.of("call", "locate").contains(args[0])
                ? args
                : expand(List.of(args), 0).toArray(String[]::new);
    }

    private static List<String> expand(List<String> args, int depth) throws CliException {
        var words = new ArrayList<String>();
        for (String word : args) {
            boolean isReason = !words.isEmpty() && words.getLast().equals("--reason");
            if (word.startsWith("@@")) {
                words.add(word.substring(1));
            } else if (word.startsWith("@") && !isReason && new File(word.substring(1)).exists()) {
                words.addAll(expand(read(word.substring(1), depth), depth + 1));
            } else {
                words.add(word);
            }
        }
        return words;
    }

    /// The file may be a pipe.
    private static List<String> read(String file, int depth) throws CliException {
        try (var in = new FileInputStream(file)) {
            if (depth == DEPTH_MAX) {
                throw new IOException("files name each other more than " + DEPTH_MAX + " deep");
            }
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("it is larger than 64 MiB");
            }
            List<String> words = split(PlainText.decode(PlainText.raw(bytes)));
            // A script that has failed leaves such a file. A restore without its patterns would
            // take all keys.
            if (words.isEmpty()) {
                throw new IOException("it has none");
            }
            return words;
        } catch (IOException e) {
            throw CliException.usage(
                    "cannot read the arguments in " + file + ": " + e.getMessage(),
                    "correct the file, or give its arguments on the command line");
        }
    }

    private static List<String> split(String text) throws IOException {
        var words = new ArrayList<String>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            var found = WORD.matcher(line);
            while (found.find() && !found.group().startsWith("#")) {
                if (found.group("unclosed") != null) {
                    throw new IOException("a quote in line " + number + " is not closed");
                }
                words.add(unquote(found.group(), number));
            }
        }
        return words;
    }

    /// The tokenizer would drop the backslash of `\xNN`, which a pattern needs.
    private static String keepHex(MatchResult quoted) {
        return Matcher.quoteReplacement(
                ESCAPE.matcher(quoted.group())
                        .replaceAll(escape -> escape.group(1).equals("x") ? "\\\\$0" : "$0"));
    }

    private static String unquote(String word, int line) throws IOException {
        var tokens =
                new StreamTokenizer(
                        new StringReader(QUOTED.matcher(word).replaceAll(ArgumentFiles::keepHex)));
        tokens.resetSyntax();
        tokens.wordChars(0, 255);
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        var parts = new StringBuilder();
        while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
            String invisible = PlainText.invisibleIn(tokens.sval);
            if (tokens.ttype == StreamTokenizer.TT_WORD && !invisible.isEmpty()) {
                throw new IOException(
                        "line " + line + " is refused" + invisible + ", so delete that");
            }
            parts.append(tokens.sval);
        }
        return parts.toString();
    }
}
