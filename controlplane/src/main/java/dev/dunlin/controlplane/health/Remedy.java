// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.advice.ShellWords;
import dev.dunlin.base.config.StoredBusSecret;
import java.util.List;
import java.util.stream.Stream;

/// What to do about a finding: a command that can be pasted, and words beside it.
///
/// @param arguments empty if no command helps. A word in capitals, such as `HOST:PORT`, stands for the operator's choice
/// @param advice when to run it, or what else to do; may be empty
public record Remedy(List<String> arguments, Advice advice) {
    public static final Remedy NONE = new Remedy(List.of(), "");
    static final Remedy WATCH = clusterctl("status --watch");
    public static final Remedy ADD_BUS_SECRET =
            clusterctl("config set", StoredBusSecret.ITEM.name() + "=" + StoredBusSecret.AUTO);

    public Remedy {
        arguments = List.copyOf(arguments);
    }

    public Remedy(List<String> arguments, String note) {
        this(arguments, Advice.of(note));
    }

    /// @param words separated by spaces
    /// @param values one argument each
    public static Remedy clusterctl(String words, Object... values) {
        return new Remedy(Advice.clusterctl(words, values).words(), Advice.of());
    }

    public static Remedy of(String words, Object... values) {
        return new Remedy(
                Stream.concat(
                                Stream.of(words.split(" ", -1)),
                                Stream.of(values).map(Object::toString))
                        .toList(),
                "");
    }

    /// {@return the same command with further arguments}
    public Remedy with(String... more) {
        return new Remedy(Stream.concat(arguments.stream(), Stream.of(more)).toList(), advice);
    }

    public Remedy noting(String text) {
        return new Remedy(arguments, text);
    }

    public Remedy noting(Advice text) {
        return new Remedy(arguments, text);
    }

    /// {@return the words beside the command, as plain text} To pass them on, use [#advice].
    public String note() {
        return advice.text();
    }

    /// {@return the command, for the note of another remedy}
    public Advice command() {
        return arguments.size() > 1 && arguments.getFirst().equals(Advice.PROGRAM)
                ? new AdvisedCommand(
                        arguments.subList(1, arguments.size()), AdvisedCommand.Target.THIS)
                : Advice.of(line());
    }

    /// {@return the command as plain text, quoted for a shell}
    public String line() {
        return ShellWords.line(arguments);
    }
}
