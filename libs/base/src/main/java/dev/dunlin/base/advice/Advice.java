// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.advice;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A message whose commands are kept apart from its words, so that clusterctl can add the options that lead to the right cluster.
///
/// ```
/// Advice.of("start it, or run ", clusterctl("remove-node", node.name()))
/// ```
///
/// Join advice with [#of], never with `+`, which leaves only its plain text.
public sealed interface Advice permits AdvisedCommand, Advice.Text, Advice.Joined {
    String PROGRAM = "clusterctl";

    /// Words that are printed as they are. A user's text, such as a key or a path, belongs here.
    record Text(String text) implements Advice {
        @Override
        public String toString() {
            return text;
        }
    }

    /// Several parts, of which none is joined itself. [Advice#of] makes it.
    record Joined(List<Advice> parts) implements Advice {
        public Joined {
            parts = List.copyOf(parts);
        }

        @Override
        public String text() {
            return parts.stream().map(Advice::text).collect(Collectors.joining());
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /// Collects parts, as a `StringBuilder` does.
    final class Builder {
        private final List<Object> parts = new ArrayList<>();

        public Builder append(Object part) {
            parts.add(part);
            return this;
        }

        public Advice build() {
            return of(parts.toArray());
        }
    }

    /// {@return a command for the cluster that the operator is working on} It has no connection options.
    ///
    /// @param words a literal, whose arguments are separated by spaces. One in capitals, such as `PLACE`, is the operator's choice
    /// @param values one argument each, whatever they contain
    static AdvisedCommand clusterctl(String words, Object... values) {
        return new AdvisedCommand(List.of(words.split(" ", -1)), AdvisedCommand.Target.THIS)
                .with(values);
    }

    /// {@return the name of a command, for a sentence that speaks of it without advising to run it}
    static String commandName(String words) {
        return PROGRAM + " " + words;
    }

    /// {@return the parts, one after the other} Whatever is not advice becomes [Text].
    static Advice of(Object... parts) {
        var joined = new ArrayList<Advice>();
        Stream.of(parts)
                .map(part ->
                        part instanceof Advice advice ? advice : new Text(String.valueOf(part)))
                .flatMap(advice -> advice.parts().stream())
                .filter(part -> !part.isEmpty())
                .forEach(part -> {
                    if (part instanceof Text(String more)
                            && !joined.isEmpty()
                            && joined.getLast() instanceof Text(String before)) {
                        joined.set(joined.size() - 1, new Text(before + more));
                    } else {
                        joined.add(part);
                    }
                });
        return switch (joined.size()) {
            case 0 -> new Text("");
            case 1 -> joined.getFirst();
            default -> new Joined(joined);
        };
    }

    /// {@return the items, with the separator between them}
    static Advice join(String separator, List<? extends Advice> items) {
        return of(items.stream().flatMap(item -> Stream.of(separator, item)).skip(1).toArray());
    }

    /// {@return a node's refusal of a write, with the commands of [NodeAdvice] in it}
    static Advice relayed(String text) {
        return NodeAdvice.parse(text);
    }

    /// {@return the sentence without connection options, for logs and the console}
    String text();

    default List<Advice> parts() {
        return List.of(this);
    }

    default boolean isEmpty() {
        return text().isEmpty();
    }

    default List<AdvisedCommand> commands() {
        return parts().stream()
                .filter(AdvisedCommand.class::isInstance)
                .map(AdvisedCommand.class::cast)
                .toList();
    }

    /// {@return what may be offered for copying: each command as a line for a shell, without the words around it}
    ///
    /// A command that repeats the typed one is left out, because it lacks the typed arguments. So is all that is only text.
    default List<String> commandLines() {
        return commands().stream()
                .filter(command -> command.target() != AdvisedCommand.Target.AS_TYPED)
                .map(AdvisedCommand::text)
                .distinct()
                .toList();
    }

    /// {@return the same words, with each command changed}
    default Advice mapCommands(UnaryOperator<AdvisedCommand> change) {
        return of(
                parts().stream()
                        .map(part ->
                                part instanceof AdvisedCommand command
                                        ? change.apply(command)
                                        : part)
                        .toArray());
    }
}
