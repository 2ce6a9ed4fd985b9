// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.controlplane.v1.WorkflowError;
import java.util.List;

/// Lays out what follows `next:`. A line that begins with a command holds only that command, so that it can be pasted.
public final class NextStep {
    private NextStep() {}

    /// @param indent the column in which it begins
    public static Advice of(Advice next, int indent) {
        List<Advice> parts = next.parts();
        return parts.size() > 1
                        && parts.get(0) instanceof AdvisedCommand command
                        && parts.get(1) instanceof Advice.Text(String words)
                ? Advice.of(
                        command, below(words, indent), Advice.of(parts.stream().skip(2).toArray()))
                : next;
    }

    /// The same for a workflow's error, whose commands have their connection options already.
    public static String of(WorkflowError error, int indent) {
        String next = error.getNextCommand();
        String command = error.getCommandLinesList().stream().findFirst().orElse(next);
        return next.startsWith(command)
                ? command + below(next.substring(command.length()), indent)
                : next;
    }

    private static String below(String words, int indent) {
        return words.isEmpty()
                ? ""
                : "\n" + " ".repeat(indent) + words.replaceFirst("^[,;:#. ]+", "");
    }
}
