// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import dev.dunlin.cli.Environment;
import dev.dunlin.cli.remedy.Route;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Works out from a command line and the variables which clusters it is about. This happens once, before any command runs.
final class ClusterChoice {
    private final ParseResult typed;
    private final Environment environment;

    ClusterChoice(ParseResult typed, Environment environment) {
        this.typed = typed;
        this.environment = environment;
    }

    /// A variable may have been set for this command only, so its address becomes an option.
    Route own() {
        Map<String, String> options = typedOptions(UnaryOperator.identity());
        CommandSpec command = typed.commandSpec();
        if (command.name().equals("create")) {
            options.put("--seed", typed.matchedPositional(0).originalStringValues().getFirst());
        }
        if (options.containsKey("--seed")) {
            options.remove("--server");
        } else if (!environment.variable("DUNLIN_SERVER").isEmpty()
                && command.findOption("--server") != null) {
            options.putIfAbsent("--server", environment.variable("DUNLIN_SERVER"));
        } else if (!environment.variable("DUNLIN_DIR").isEmpty()
                && !options.containsKey("--server")
                && command.findOption("--dir") != null) {
            options.putIfAbsent("--dir", environment.variable("DUNLIN_DIR"));
        }
        return new Route(options, options.containsKey("--seed"));
    }

    Route partner() {
        var route = new Route(typedOptions(name -> Route.AS_SOURCE.getOrDefault(name, "")), true);
        return typed.commandSpec().name().equals("standby") && route.hasAddress()
                ? route
                : Route.UNKNOWN;
    }

    private Map<String, String> typedOptions(UnaryOperator<String> spelling) {
        var options = new HashMap<String, String>();
        for (String name : Route.OPTIONS) {
            OptionSpec option = typed.commandSpec().optionsMap().get(spelling.apply(name));
            if (option == null || !typed.hasMatchedOption(option)) {
                continue;
            }
            if (option.arity().max() == 0) {
                options.put(name, "");
            } else if (!option.originalStringValues().getLast().isEmpty()) {
                options.put(name, option.originalStringValues().getLast());
            }
        }
        return options;
    }
}
