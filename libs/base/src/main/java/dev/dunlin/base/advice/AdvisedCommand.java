// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.advice;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A command of clusterctl, and the cluster that it is meant for. [Advice#clusterctl] makes it.
///
/// @param arguments unquoted, without the program's name. If they have an address, no other is added
public record AdvisedCommand(List<String> arguments, Target target) implements Advice {
    /// Whose connection options the command gets.
    public enum Target {
        /// The cluster that the operator is working on.
        THIS,
        /// The same cluster. If the operator has typed this command, it also keeps the typed arguments.
        AS_TYPED,
        /// The second cluster of a standby, an import or a comparison.
        OTHER,
        /// A cluster that only the operator can name.
        UNKNOWN
    }

    public AdvisedCommand {
        arguments = List.copyOf(arguments);
        if (arguments.isEmpty()) {
            throw new IllegalArgumentException("a command needs a name");
        }
    }

    public String name() {
        return arguments.getFirst();
    }

    /// {@return the command with further arguments, one for each value}
    public AdvisedCommand with(Object... values) {
        return new AdvisedCommand(
                Stream.concat(arguments.stream(), Stream.of(values).map(String::valueOf)).toList(),
                target);
    }

    /// {@return the advice to repeat the operator's command, with the options of this one}
    public AdvisedCommand asTyped() {
        return new AdvisedCommand(arguments, Target.AS_TYPED);
    }

    public AdvisedCommand forOtherCluster() {
        return new AdvisedCommand(arguments, Target.OTHER);
    }

    public AdvisedCommand forUnknownCluster() {
        return new AdvisedCommand(arguments, Target.UNKNOWN);
    }

    /// {@return the program and its arguments} Another cluster shows as a placeholder.
    public List<String> words() {
        var words = new ArrayList<>(arguments);
        if (target == Target.OTHER || target == Target.UNKNOWN) {
            int firstOption = (int) words.stream().takeWhile(word -> !word.startsWith("-")).count();
            words.addAll(
                    firstOption, List.of("--seed", target == Target.OTHER ? "OTHER" : "HOST:PORT"));
        }
        words.addFirst(PROGRAM);
        return List.copyOf(words);
    }

    @Override
    public String text() {
        return ShellWords.line(words());
    }

    @Override
    public String toString() {
        return text();
    }
}
