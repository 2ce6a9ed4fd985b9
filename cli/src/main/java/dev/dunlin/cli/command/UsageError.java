// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// The error message for a command line that cannot be parsed.
final class UsageError {
    private UsageError() {}

    static String text(ParameterException mistake, String... args) {
        var line = mistake.getCommandLine();
        CommandSpec command = line.getCommandSpec();
        String what = String.valueOf(mistake.getMessage());
        List<String> meant = List.of();
        Optional<String> option = unknownOption(command, args);
        if (option.isPresent()) {
            // Named first, because a missing option may only be one with a typing mistake.
            what = "unknown option " + option.get();
            meant = new UnmatchedArgumentException(line, List.of(option.get())).getSuggestions();
        } else if (command.parent() == null
                && mistake instanceof UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().getFirst();
            what = (word.startsWith("-") ? "unknown option " : "unknown command ") + word;
            meant = unmatched.getSuggestions();
        } else if (mistake instanceof UnmatchedArgumentException unmatched
                && unmatched.getUnmatched().getFirst().startsWith("@")) {
            what += "; there is no file " + unmatched.getUnmatched().getFirst().substring(1);
        }
        return "error: "
                + what
                + (meant.isEmpty() ? "" : "\n  did you mean: " + String.join(", ", meant))
                + "\n  next: "
                + command.qualifiedName(" ")
                + " --help";
    }

    private static Optional<String> unknownOption(CommandSpec command, String... args) {
        return Arrays.stream(args)
                .takeWhile(word -> !word.equals("--"))
                .filter(word -> word.startsWith("--"))
                .map(word -> word.split("=", 2)[0])
                .filter(word -> !command.optionsMap().containsKey(word))
                .findFirst();
    }
}
