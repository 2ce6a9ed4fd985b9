// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import dev.dunlin.base.advice.ShellWords;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.context.ContextStore;
import dev.dunlin.cli.output.Words;
import dev.dunlin.cli.remedy.Route;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Works out from a command line and the variables which clusters it is about. This happens once, before any command runs.
///
/// A context fills in the options that were not typed. So commands read only their options, and none can overlook a context.
final class ClusterChoice {
    /// They may be meant for another cluster than that of a context.
    private static final String CONNECTION_VARIABLES =
            "DUNLIN_(SERVER|DIR|USER|PASSWORD|TOKEN.*|TLS_.*|NODE_TLS_.*)|REDISCLI_AUTH";

    private final ParseResult typed;
    private final CommandSpec command;
    private final Terminal terminal;
    private final Map<String, String> own;
    private final Map<String, String> source;
    private Environment environment;
    private @Nullable Context context;

    /// Throws [CliException] if a context cannot be used.
    ClusterChoice(ParseResult typed, Environment environment, Terminal terminal) {
        this.typed = typed;
        this.command = typed.commandSpec();
        this.environment = environment;
        this.terminal = terminal;
        this.own = typedOptions(UnaryOperator.identity());
        this.source =
                takes("--from-context") ? typedOptions(ClusterChoice::asSource) : new HashMap<>();
        if (command.name().equals("create")) {
            own.put("--seed", typed.matchedPositional(0).originalStringValues().getFirst());
        }
        if (takes("--context")) {
            chooseOwn();
            chooseSource();
        } else if (command.name().equals("context")) {
            // It tests only what it stores.
            this.environment = environment.without(CONNECTION_VARIABLES);
        }
    }

    /// {@return the environment without the variables that a context overrules}
    Environment environment() {
        return environment;
    }

    @Nullable Context context() {
        return context;
    }

    /// {@return whether the command may write keys, so that only its address may say which cluster is meant}
    boolean writesKeys() {
        return List.of("restore", "import", "standby", "call").contains(command.name())
                || (command.name().equals("recover") && typed.hasMatchedOption("--from"));
    }

    private void chooseOwn() {
        String name = hasExplicitAddress(own, "--context") ? null : contextName();
        if (name == null) {
            if (own.remove("--no-control-plane") != null && !own.containsKey("--seed")) {
                throw CliException.usage(
                        "--no-control-plane needs a context",
                        "add --context NAME, or use --seed HOST:PORT");
            }
            return;
        }
        if (takes("--dir") && !takes("--seed")) {
            throw CliException.usage(
                    command.name()
                            + " is for a local cluster, and the context "
                            + Words.printable(name)
                            + " is chosen",
                    "for the local cluster, add "
                            + ShellWords.line(
                                    List.of("--dir", environment.clusterDirectory().toString())));
        }
        Context chosen = new ContextStore(environment).load(name);
        context = chosen;
        environment = environment.without(CONNECTION_VARIABLES);
        own.put("--context", name);
        var values = new HashMap<>(chosen.options());
        if (isDirect()) {
            requireSeeds(chosen);
            values.remove("--server");
            Route.SERVER_LOGIN.forEach(values::remove);
        } else if (takes("--server")) {
            values.remove("--seed");
        }
        if (own.containsKey("--ask-password")) {
            values.remove("--password-file");
        }
        fillIn(values, UnaryOperator.identity());
    }

    private @Nullable String contextName() {
        String variable = environment.variable("DUNLIN_CONTEXT");
        if (own.containsKey("--context") || variable.isEmpty()) {
            return own.get("--context");
        }
        for (String other : List.of("DUNLIN_SERVER", "DUNLIN_DIR")) {
            if (!environment.variable(other).isEmpty()) {
                throw CliException.usage(
                        "both DUNLIN_CONTEXT and " + other + " name a cluster",
                        "unset one of them, or add --context NAME");
            }
        }
        return variable;
    }

    private void chooseSource() {
        String name = hasExplicitAddress(source, "--from-context") ? null : source.get("--context");
        if (name != null) {
            Context chosen = new ContextStore(environment).load(name);
            requireSeeds(chosen);
            environment = environment.without("DUNLIN_FROM_PASSWORD");
            fillIn(chosen.options(), ClusterChoice::asSource);
        }
    }

    /// If so, it also discards the context's option.
    private boolean hasExplicitAddress(Map<String, String> options, String contextOption) {
        boolean explicit = Stream.of("--server", "--seed", "--dir").anyMatch(options::containsKey);
        if (explicit && options.remove("--context") != null) {
            command.findOption(contextOption).setValue(null);
            terminal.note(
                    "note: "
                            + contextOption
                            + " is ignored, with its login, because the command has an address");
        }
        return explicit;
    }

    private static void requireSeeds(Context chosen) {
        if (!chosen.options().containsKey("--seed")) {
            throw chosen.lacksSeeds();
        }
    }

    private void fillIn(Map<String, String> values, UnaryOperator<String> spelling) {
        values.forEach((name, value) -> {
            OptionSpec option = command.optionsMap().get(spelling.apply(name));
            if (option != null && !typed.hasMatchedOption(option)) {
                option.<Object>setValue(
                        Context.isPath(name) ? Path.of(value) : value.isEmpty() ? true : value);
            }
        });
    }

    private static String asSource(String option) {
        return Route.AS_SOURCE.getOrDefault(option, "");
    }

    private boolean takes(String option) {
        return command.findOption(option) != null;
    }

    private boolean isDirect() {
        return context == null
                ? own.containsKey("--seed")
                : own.containsKey("--no-control-plane")
                        || !context.options().containsKey("--server");
    }

    /// A variable may have been set for this command only, so its address becomes an option.
    Route own() {
        var options = new HashMap<>(own);
        if (options.containsKey("--seed")) {
            options.remove("--server");
        } else if (!environment.variable("DUNLIN_SERVER").isEmpty() && takes("--server")) {
            options.putIfAbsent("--server", environment.variable("DUNLIN_SERVER"));
        } else if (!environment.variable("DUNLIN_DIR").isEmpty()
                && !options.containsKey("--server")
                && takes("--dir")) {
            options.putIfAbsent("--dir", environment.variable("DUNLIN_DIR"));
        }
        return new Route(options, isDirect());
    }

    Route partner() {
        var route = new Route(source, true);
        return List.of("standby", "import", "compare").contains(command.name())
                        && route.hasAddress()
                ? route
                : Route.UNKNOWN;
    }

    private Map<String, String> typedOptions(UnaryOperator<String> spelling) {
        var options = new HashMap<String, String>();
        for (String name : Route.OPTIONS) {
            OptionSpec option = command.optionsMap().get(spelling.apply(name));
            if (option == null || !typed.hasMatchedOption(option)) {
                continue;
            }
            if (option.arity().max() == 0) {
                options.put(name, "");
            } else if (Route.ADDRESSES.contains(name)
                    || !option.originalStringValues().getLast().isEmpty()) {
                // An empty address or name, as from an unset variable, must not choose another
                // cluster.
                options.put(name, option.originalStringValues().getLast());
            }
        }
        return options;
    }
}
