// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// A command inside a sentence, such as "run clusterctl config sync when the node is up".
///
/// Options may stand anywhere among a command's arguments. So if an argument is taken for the rest of the sentence, the
/// completed command is still right.
///
/// @param words those of the command, with their quotes
/// @param rest the other words of the clause
record Mention(List<String> words, List<String> rest) {
    /// Punctuation ends a word only before a space, because addresses and lists have it too.
    private static final Pattern WORD =
            Pattern.compile("(?:'[^'\\n]*+'|\\\\.|\\.\\.\\.|[^\\s,;:.()<'`]|[,:.](?=[^\\s)]))++");

    private static final Set<String> ADVERBS =
            Set.of("again", "first", "there", "without", "with", "instead");

    /// @param start where the word `clusterctl` is
    static Mention read(String text, int start, CommandSpec command) {
        var clause = new ArrayList<String>();
        Matcher word = WORD.matcher(text);
        int at = start;
        while (word.region(at, text.length()).lookingAt()
                && (at == start || !word.group().equals("clusterctl"))) {
            clause.add(word.group());
            if (!text.startsWith(" ", word.end())) {
                break;
            }
            at = word.end() + 1;
        }
        int count = length(clause, command);
        return new Mention(clause.subList(0, count), clause.subList(count, clause.size()));
    }

    private static int length(List<String> clause, CommandSpec command) {
        int position = 0;
        for (int i = 2; i < clause.size(); i++) {
            String word = clause.get(i);
            if (word.startsWith("-") || word.startsWith("'-")) {
                OptionSpec option = command.optionsMap().get(word);
                int values = option == null ? 0 : option.arity().min();
                if (i + values >= clause.size()) {
                    return i;
                }
                i += values;
            } else if (!isParameter(
                    command,
                    position++,
                    word,
                    i + 1 == clause.size() || !isPlain(clause.get(i + 1)))) {
                return i;
            }
        }
        return clause.size();
    }

    /// @param last whether no plain word follows
    private static boolean isParameter(
            CommandSpec command, int position, String word, boolean last) {
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            if (parameter.index().contains(position)) {
                return parameter.type().isEnum()
                        ? Stream.of(parameter.type().getEnumConstants())
                                .anyMatch(verb -> verb.toString().equalsIgnoreCase(word))
                        : !isPlain(word) || (last && !ADVERBS.contains(word));
            }
        }
        return false;
    }

    /// {@return whether a word is neither an option nor the value of one}
    boolean hasParameter(CommandSpec command) {
        int at = 2;
        while (at < words.size() && words.get(at).startsWith("-")) {
            OptionSpec option = command.optionsMap().get(words.get(at));
            at += 1 + (option == null ? 0 : option.arity().min());
        }
        return at < words.size();
    }

    private static boolean isPlain(String word) {
        return word.matches("[a-z]+");
    }

    /// {@return whether the sentence says to run it at another place} Nodes and followers of earlier releases say so only in words.
    boolean isElsewhere() {
        return String.join(" ", rest).matches("(there|on (the|that|one))\\b.*");
    }
}
