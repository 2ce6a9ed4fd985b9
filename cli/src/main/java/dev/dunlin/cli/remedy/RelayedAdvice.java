// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Finds the commands in a node's reply, or in a sentence of a release up to 1.2.0. The words listed here are those of
/// these releases, so the lists never need to grow.
///
/// Options may stand anywhere among a command's arguments. So if an argument is taken for the rest of the sentence, the
/// completed command is still right.
final class RelayedAdvice {
    /// Text in double quotes is a user's. After words such as "another", the name stands for a process that runs already.
    private static final Pattern QUOTED_OR_COMMAND =
            Pattern.compile(
                    "\"(?:[^\"\\\\\\n]|\\\\.)*+\"|(?<![^\\s(`])(?<!\\b(?:another|by|of|running|wait for|that|if) )clusterctl ([a-z][a-z-]*+)(?! will )");

    /// Punctuation ends a word only before a space, because addresses and lists have it too.
    private static final Pattern WORD =
            Pattern.compile("(?:'[^'\\n]*+'|\\\\.|\\.\\.\\.|[^\\s,;:.()<'`]|[,:.](?=[^\\s)]))++");

    private static final Pattern QUOTING = Pattern.compile("'([^']*+)'|\\\\(.)");
    private static final Pattern ELSEWHERE = Pattern.compile("(there|on (the|that|one))\\b.*");
    private static final Set<String> ADVERBS =
            Set.of("again", "first", "there", "without", "with", "instead");

    /// These releases leave out the nodes that the operator has named.
    private static final AdvisedCommand WIDENED_RESTART = clusterctl("restart --allow-downtime");

    private RelayedAdvice() {}

    /// {@return the text as words and commands}
    static Advice parse(String text, Function<String, Optional<CommandSpec>> commands) {
        var parts = new Advice.Builder();
        Matcher found = QUOTED_OR_COMMAND.matcher(text);
        int copied = 0;
        for (int at = 0; found.find(at); at = Math.max(copied, found.end())) {
            CommandSpec command =
                    Optional.ofNullable(found.group(1)).flatMap(commands).orElse(null);
            if (command == null) {
                continue;
            }
            List<String> clause = clause(text, found.start());
            List<String> words = clause.subList(0, length(clause, command));
            List<String> rest = clause.subList(words.size(), clause.size());
            if (words.get(1).equals(found.group(1))
                    && Collections.disjoint(rest, Route.ADDRESSES)) {
                AdvisedCommand advised =
                        command(words.stream().map(RelayedAdvice::unquoted).toList());
                parts.append(text.substring(copied, found.start()))
                        .append(
                                isElsewhere(advised, rest)
                                        ? advised.forUnknownCluster()
                                        : advised.equals(WIDENED_RESTART)
                                                ? advised.asTyped()
                                                : advised);
                copied = found.start() + String.join(" ", words).length();
            }
        }
        return parts.append(text.substring(copied)).build();
    }

    /// {@return the command that [AdvisedCommand#words] has written}
    static AdvisedCommand command(List<String> words) {
        var arguments = new ArrayList<>(words.subList(1, words.size()));
        boolean other = Remedies.remove(arguments, "--seed", "OTHER");
        return new AdvisedCommand(
                arguments, other ? AdvisedCommand.Target.OTHER : AdvisedCommand.Target.THIS);
    }

    private static boolean isElsewhere(AdvisedCommand advised, List<String> rest) {
        return advised.target() == AdvisedCommand.Target.THIS
                && Collections.disjoint(advised.arguments(), Route.ADDRESSES)
                && ELSEWHERE.matcher(String.join(" ", rest)).matches();
    }

    /// {@return the words up to the next punctuation or command, with their quotes}
    private static List<String> clause(String text, int start) {
        var clause = new ArrayList<String>();
        Matcher word = WORD.matcher(text);
        int at = start;
        while (word.region(at, text.length()).lookingAt()
                && (at == start || !word.group().equals(Advice.PROGRAM))) {
            clause.add(word.group());
            if (!text.startsWith(" ", word.end())) {
                break;
            }
            at = word.end() + 1;
        }
        return clause;
    }

    private static String unquoted(String word) {
        return QUOTING.matcher(word)
                .replaceAll(part ->
                        Matcher.quoteReplacement(
                                part.group(1) == null ? part.group(2) : part.group(1)));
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

    private static boolean isPlain(String word) {
        return word.matches("[a-z]+");
    }
}
