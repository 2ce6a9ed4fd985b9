// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.advice.ShellWords;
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
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/// Makes the sentence of an [Advice], in which each command has the options that lead to its cluster. Without them, a
/// pasted command would go to the local cluster.
///
/// A command that names a cluster stays as it is, and gets no login.
///
/// Thread: any.
///
/// @param own leads to the cluster of this run
/// @param partner leads to the other cluster of its pair
/// @param commands finds a command by its name
/// @param seeds returns addresses of the own cluster's nodes; none if they are unknown
/// @param member returns the node that this run has used because no typed seed led to the cluster
/// @param repeat adds what the operator has typed to a command
public record Remedies(
        Route own,
        Route partner,
        Function<String, Optional<CommandSpec>> commands,
        Supplier<List<String>> seeds,
        Supplier<Optional<String>> member,
        UnaryOperator<AdvisedCommand> repeat) {
    /// Changes nothing.
    public static final Remedies NONE =
            new Remedies(
                    Route.DEFAULT,
                    Route.UNKNOWN,
                    _ -> Optional.empty(),
                    List::of,
                    Optional::empty,
                    UnaryOperator.identity());

    /// A shell would take it as a part of the last option. So the rest of the line becomes a comment.
    private static final Pattern PUNCTUATION = Pattern.compile("^[,.:](?!\\S)");

    private static final Set<String> VERBS_WITH_PARTNER =
            Set.of("follow", "status", "switchover", "rejoin");

    public Remedies withSeeds(Supplier<List<String>> known) {
        return new Remedies(own, partner, commands, known, member, repeat);
    }

    public Remedies withPartner(Route found) {
        return new Remedies(own, found, commands, seeds, member, repeat);
    }

    public String sentence(Advice advice) {
        var sentence = new StringBuilder();
        boolean afterAddedWords = false;
        for (Advice part : advice.parts()) {
            String text =
                    part instanceof AdvisedCommand command
                            ? ShellWords.line(words(command))
                            : part.text();
            if (afterAddedWords && PUNCTUATION.matcher(text).find()) {
                sentence.append(text.startsWith(" ", 1) ? " #" : "").append(text.substring(1));
            } else {
                sentence.append(text);
            }
            afterAddedWords = !text.equals(part.text());
        }
        return sentence.toString();
    }

    /// {@return the command that [AdvisedCommand#words] has written}
    static AdvisedCommand command(List<String> words) {
        var arguments = new ArrayList<>(words.subList(1, words.size()));
        boolean other = remove(arguments, "--seed", "OTHER");
        return new AdvisedCommand(
                arguments, other ? AdvisedCommand.Target.OTHER : AdvisedCommand.Target.THIS);
    }

    /// {@return the program and all its arguments}
    public List<String> words(AdvisedCommand advised) {
        AdvisedCommand whole =
                advised.target() == AdvisedCommand.Target.AS_TYPED
                        ? repeat.apply(advised)
                        : advised;
        return commands.apply(whole.name())
                .map(command -> complete(whole, command))
                .orElseGet(whole::words);
    }

    /// {@return the document, with a sentence for each [Advice] in it} A command in a field `...Arguments` becomes a list.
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
            case List<?> list ->
                    list.stream().map(item -> item == null ? null : inField(name, item)).toList();
            case AdvisedCommand command when name.endsWith("Arguments") -> words(command);
            case Advice advice -> sentence(advice);

            default -> value;
        };
    }

    /// {@return whether the command logs in to the nodes, while this run knows only a control plane}
    boolean lacksLogin(AdvisedCommand advised) {
        return own.isOnlyControlPlane()
                && commands.apply(advised.name())
                        .filter(command -> usesNodes(command, Arguments.of(advised, command)))
                        .isPresent();
    }

    private static boolean usesNodes(CommandSpec command, Arguments given) {
        return command.findOption("--server") == null
                ? command.findOption("--node-tls-ca") != null
                : command.name().equals("recover") && given.has("--from");
    }

    private List<String> complete(AdvisedCommand advised, CommandSpec command) {
        var words = new ArrayList<>(advised.arguments());
        // It reports only to a cluster that is named, so its advice has a placeholder.
        if (command.name().equals("rehearse") && own.hasAddress()) {
            remove(words, "--seed", Route.SOME_ADDRESS);
        }
        var given = Arguments.of(new AdvisedCommand(words, advised.target()), command);
        if (given.has("--help")
                || command.name().equals("context")
                || given.hasAny(Route.ADDRESSES)) {
            return advised.words();
        }
        Route route =
                switch (advised.target()) {
                    case THIS, AS_TYPED -> member.get().map(own::through).orElse(own);
                    case OTHER -> partner.equals(Route.UNKNOWN) ? own.placeholder() : partner;
                    case UNKNOWN -> own.placeholder();
                };
        // Without an address it starts a node of the local cluster. With --yes it repeats a command
        // that has done so.
        if (command.name().equals("add-node")
                && route.hasAddress()
                && !route.options().containsKey("--dir")
                && !given.has("--yes")
                && given.parameters().isEmpty()) {
            words.add(Route.SOME_ADDRESS);
        }
        var added =
                new ArrayList<>(
                        route.arguments(command, usesNodes(command, given), this::seedList));
        if (command.name().equals("standby")) {
            added.addAll(sourceOfStandby(advised.target(), given, words));
        }
        words.addAll(
                words.contains("--") ? words.indexOf("--") : words.size(),
                withoutOptionsOf(
                        Arguments.of(new AdvisedCommand(words, advised.target()), command), added));
        words.addFirst(Advice.PROGRAM);
        return words;
    }

    /// {@return the options that name the second cluster} They replace the placeholder in `words`.
    private List<String> sourceOfStandby(
            AdvisedCommand.Target target, Arguments given, List<String> words) {
        boolean other = target == AdvisedCommand.Target.OTHER;
        boolean unknown = target == AdvisedCommand.Target.UNKNOWN;
        if (!Collections.disjoint(given.parameters(), VERBS_WITH_PARTNER)
                && (other || (!unknown && !partner.equals(Route.UNKNOWN)))
                && (remove(words, "--from", Route.SOME_ADDRESS)
                        || !given.hasAny(Route.AS_SOURCE.values()))) {
            return (other ? own : partner).sourceArguments();
        }
        return own.hasContext() && remove(words, "--from", Route.SOME_ADDRESS)
                ? List.of("--from-context", unknown ? "ITS_PARTNER" : Route.SOME_CONTEXT)
                : List.of();
    }

    private static List<String> withoutOptionsOf(Arguments given, List<String> added) {
        var missing = new ArrayList<String>();
        boolean present = false;
        for (String word : added) {
            present = word.startsWith("--") ? given.has(word) : present;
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
