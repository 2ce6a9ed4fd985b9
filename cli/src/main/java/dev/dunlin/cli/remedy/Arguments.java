// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import dev.dunlin.base.advice.AdvisedCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// A command's arguments, sorted by their role, so that a user's value is never taken for an option.
///
/// @param options each with its values
record Arguments(List<List<String>> options, List<String> parameters) {
    static Arguments of(AdvisedCommand advised, CommandSpec command) {
        List<String> words = advised.arguments();
        var options = new ArrayList<List<String>>();
        var parameters = new ArrayList<String>();
        int at = 1;
        while (at < words.size() && !words.get(at).equals("--")) {
            if (words.get(at).startsWith("-")) {
                OptionSpec option = command.optionsMap().get(words.get(at));
                int end =
                        Math.min(
                                words.size(), at + 1 + (option == null ? 0 : option.arity().min()));
                options.add(words.subList(at, end));
                at = end;
            } else {
                parameters.add(words.get(at++));
            }
        }
        parameters.addAll(words.subList(Math.min(at + 1, words.size()), words.size()));
        return new Arguments(options, parameters);
    }

    boolean has(String name) {
        return options.stream().anyMatch(option -> option.getFirst().split("=", 2)[0].equals(name));
    }

    boolean hasAny(Collection<String> names) {
        return names.stream().anyMatch(this::has);
    }
}
