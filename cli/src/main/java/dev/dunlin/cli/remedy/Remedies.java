// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// Completes advised commands with the options of this run. Without them, a pasted command would go to the local cluster.
///
/// Advice is written without such options, because its authors cannot know them: nodes, control planes and libraries.
///
/// - A command that names a cluster stays as it is, and gets no login.
/// - `--seed OTHER` stands for the other cluster of a pair.
/// - Text in double quotes is the user's, such as a key, and stays as it is.
///
/// Thread: any.
///
/// @param own leads to the cluster of this run
/// @param partner leads to the other cluster of its pair
/// @param commands finds a command by its name
/// @param seeds returns addresses of the own cluster's nodes; none if they are unknown
public record Remedies(
        Route own,
        Route partner,
        Function<String, Optional<CommandSpec>> commands,
        Supplier<List<String>> seeds) {
    /// Changes nothing.
    public static final Remedies NONE =
            new Remedies(Route.DEFAULT, Route.UNKNOWN, _ -> Optional.empty(), List::of);

    private static final String PROGRAM = "clusterctl";

    /// After words such as "another", the name stands for a process that runs already.
    private static final Pattern QUOTED_OR_COMMAND =
            Pattern.compile(
                    "\"(?:[^\"\\\\\\n]|\\\\.)*+\"|(?<![^\\s(`])(?<!\\b(?:another|by|of|running|wait for|that|if) )clusterctl ([a-z][a-z-]*+)(?! will )");

    /// A shell would take it as a part of the last option. So the rest of the line becomes a comment.
    private static final Pattern PUNCTUATION = Pattern.compile("[,.:](?!\\S)");

    private static final Set<String> VERBS_WITH_PARTNER =
            Set.of("follow", "status", "switchover", "rejoin");

    /// Fields of documents that have advice. Others may have a user's data.
    private static final Set<String> ADVICE_FIELDS =
            Set.of("remedy", "next", "nextCommand", "note", "notes", "warnings", "advice");

    public Remedies withSeeds(Supplier<List<String>> known) {
        return new Remedies(own, partner, commands, known);
    }

    public Remedies withPartner(Route found) {
        return new Remedies(own, found, commands, seeds);
    }

    /// {@return the text, with each command in it completed} A second pass changes nothing.
    public String inText(String text) {
        if (!text.contains(PROGRAM)) {
            return text;
        }
        var completed = new StringBuilder();
        Matcher found = QUOTED_OR_COMMAND.matcher(text);
        int copied = 0;
        for (int at = 0; found.find(at); at = Math.max(copied, found.end())) {
            CommandSpec command =
                    Optional.ofNullable(found.group(1)).flatMap(commands).orElse(null);
            if (command != null) {
                Mention mention = Mention.read(text, found.start(), command);
                List<String> words =
                        complete(mention, command, word -> ShellWords.line(List.of(word)));
                completed.append(text, copied, found.start()).append(String.join(" ", words));
                copied = found.start() + String.join(" ", mention.words()).length();
                Matcher mark = PUNCTUATION.matcher(text).region(copied, text.length());
                if (!words.equals(mention.words()) && mark.lookingAt()) {
                    copied = mark.end();
                    completed.append(text.startsWith(" ", copied) ? " #" : "");
                }
            }
        }
        return completed.append(text, copied, text.length()).toString();
    }

    /// {@return the arguments, completed if they are a command of clusterctl}
    public List<String> inArguments(List<String> words) {
        return command(words)
                .map(command ->
                        complete(new Mention(words, List.of()), command, UnaryOperator.identity()))
                .orElse(words);
    }

    /// {@return the document, with its advice and its lists named `...Arguments` completed}
    public Map<String, Object> inDocument(Map<?, ?> document) {
        var completed = new LinkedHashMap<String, Object>();
        document.forEach((key, value) ->
                completed.put(
                        key.toString(), value == null ? null : inField(key.toString(), value)));
        return completed;
    }

    private Object inField(String name, Object value) {
        return switch (value) {
            case Map<?, ?> map -> inDocument(map);
            case List<?> list when name.endsWith("Arguments") ->
                    inArguments(list.stream().map(String::valueOf).toList());
            case List<?> list ->
                    list.stream().map(item -> item == null ? null : inField(name, item)).toList();
            case String text when ADVICE_FIELDS.contains(name) -> inText(text);
            default -> value;
        };
    }

    /// {@return whether the command logs in to the nodes, while this run knows only a control plane}
    boolean lacksLogin(List<String> words) {
        return own.isOnlyControlPlane()
                && command(words).filter(command -> usesNodes(command, words)).isPresent();
    }

    private Optional<CommandSpec> command(List<String> words) {
        return words.size() > 1 && words.getFirst().equals(PROGRAM)
                ? commands.apply(words.get(1))
                : Optional.empty();
    }

    private static boolean usesNodes(CommandSpec command, List<String> words) {
        return command.findOption("--server") == null
                ? command.findOption("--node-tls-ca") != null
                : command.name().equals("recover") && words.contains("--from");
    }

    private List<String> complete(
            Mention mention, CommandSpec command, UnaryOperator<String> quoting) {
        var words = new ArrayList<>(mention.words());
        boolean other = remove(words, "--seed", "OTHER");
        // It reports only to a cluster that is named, so its advice has a placeholder.
        if (command.name().equals("rehearse") && own.hasAddress()) {
            remove(words, "--seed", Route.SOME_ADDRESS);
        }
        List<String> named =
                Stream.concat(words.stream(), mention.rest().stream())
                        .map(word -> word.split("=", 2)[0])
                        .toList();
        if (named.contains("--help")
                || command.name().equals("context")
                || !Collections.disjoint(named, Route.ADDRESSES)) {
            return mention.words();
        }
        Route second = partner.equals(Route.UNKNOWN) ? own.placeholder() : partner;
        Route route = other ? second : mention.isElsewhere() ? own.placeholder() : own;
        // Without an address it starts a node of the local cluster. With --yes it repeats a command
        // that has done so.
        if (command.name().equals("add-node")
                && route.hasAddress()
                && !route.options().containsKey("--dir")
                && !words.contains("--yes")
                && !mention.hasParameter(command)) {
            words.add(Route.SOME_ADDRESS);
        }
        var added =
                new ArrayList<>(
                        route.arguments(command, usesNodes(command, words), this::seedList));
        if (command.name().equals("standby")
                && !Collections.disjoint(words, VERBS_WITH_PARTNER)
                && (other || (!mention.isElsewhere() && !partner.equals(Route.UNKNOWN)))
                && (remove(words, "--from", Route.SOME_ADDRESS)
                        || Collections.disjoint(named, Route.AS_SOURCE.values()))) {
            added.addAll((other ? own : partner).sourceArguments());
        }
        if (own.hasContext()) {
            if (command.name().equals("standby") && remove(words, "--from", Route.SOME_ADDRESS)) {
                added.addAll(
                        List.of(
                                "--from-context",
                                mention.isElsewhere() ? "ITS_PARTNER" : Route.SOME_CONTEXT));
            }
        }
        List<String> missing = withoutOptionsOf(words, added);
        words.addAll(
                words.contains("--") ? words.indexOf("--") : words.size(),
                missing.stream().map(quoting).toList());
        return words;
    }

    private static List<String> withoutOptionsOf(List<String> words, List<String> added) {
        var missing = new ArrayList<String>();
        boolean present = false;
        for (String word : added) {
            present = word.startsWith("--") ? words.contains(word) : present;
            if (!present) {
                missing.add(word);
            }
        }
        return missing;
    }

    private String seedList() {
        List<String> known = seeds.get();
        return known.isEmpty() ? Route.SOME_ADDRESS : String.join(",", known);
    }

    private static boolean remove(List<String> words, String option, String value) {
        int at = Collections.indexOfSubList(words, List.of(option, value));
        if (at >= 0) {
            words.subList(at, at + 2).clear();
        }
        return at >= 0;
    }
}
