// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import dev.dunlin.base.advice.AdvisedCommand;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// The command that the operator has typed, for the advice to repeat it.
public record TypedCommand(ParseResult typed) {
    /// {@return the typed arguments with the advised options, which replace those of the same name} `--flag=false` removes
    /// a flag. Advice for another command stays as it is. The route adds the connection options, and the operator chooses the output format again.
    public AdvisedCommand repeat(AdvisedCommand advised) {
        CommandSpec command = typed.commandSpec();
        if (!command.names().contains(advised.name())) {
            return advised;
        }
        var wanted = Arguments.of(advised, command);
        var options = new ArrayList<String>();
        for (OptionSpec option : new LinkedHashSet<>(typed.matchedOptions())) {
            String name = option.longestName();
            if (!Route.OPTIONS.contains(name) && !name.equals("--output") && !wanted.has(name)) {
                options.addAll(words(option));
            }
        }
        wanted.options().stream()
                .filter(option -> !option.getFirst().endsWith("=false"))
                .forEach(options::addAll);
        List<String> given =
                typed.matchedPositionalsSet().stream()
                        .flatMap(parameter -> parameter.originalStringValues().stream())
                        // A single @ would name a file of arguments.
                        .map(value -> value.startsWith("@") ? "@" + value : value)
                        .toList();
        // The advice may add parameters, but the typed ones stay as they were spelled.
        List<String> parameters =
                Stream.concat(given.stream(), wanted.parameters().stream().skip(given.size()))
                        .toList();
        var arguments = new ArrayList<>(List.of(advised.name()));
        if (parameters.stream().anyMatch(value -> value.startsWith("-"))) {
            arguments.addAll(options);
            arguments.add("--");
            arguments.addAll(parameters);
        } else {
            arguments.addAll(parameters);
            arguments.addAll(options);
        }
        return new AdvisedCommand(arguments, AdvisedCommand.Target.THIS);
    }

    private static List<String> words(OptionSpec option) {
        String name = option.longestName();
        if (option.arity().max() == 0) {
            return Boolean.FALSE.equals(option.getValue()) ? List.of() : List.of(name);
        }
        return option.originalStringValues().stream()
                .map(value ->
                        value.startsWith("-") || value.startsWith("@")
                                ? List.of(name + "=" + value)
                                : List.of(name, value))
                .flatMap(List::stream)
                .toList();
    }
}
