// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// The options that lead to one cluster. They have addresses, names and paths, but no secrets.
///
/// @param options the value of each; empty for a flag. Without any, the route leads to the default local cluster
/// @param direct whether commands use the nodes, and no running control plane
public record Route(Map<String, String> options, boolean direct) {
    public static final Route DEFAULT = new Route(Map.of(), false);
    public static final List<String> ADDRESSES =
            List.of("--context", "--server", "--seed", "--dir");
    public static final List<String> NODE_LOGIN =
            List.of(
                    "--user",
                    "--password-file",
                    "--ask-password",
                    "--node-tls-ca",
                    "--node-tls-cert",
                    "--node-tls-key");
    public static final List<String> SERVER_LOGIN =
            List.of(
                    "--token-file",
                    "--tls",
                    "--tls-ca",
                    "--tls-cert",
                    "--tls-key",
                    "--tls-server-name");

    /// All options of a route, in the order in which they are printed.
    public static final List<String> OPTIONS =
            Stream.of(ADDRESSES, List.of("--no-control-plane"), SERVER_LOGIN, NODE_LOGIN)
                    .flatMap(List::stream)
                    .toList();

    /// The name of each option when it is for the second cluster of a command.
    public static final Map<String, String> AS_SOURCE =
            Map.of(
                    "--context",
                    "--from-context",
                    "--seed",
                    "--from",
                    "--dir",
                    "--from-dir",
                    "--user",
                    "--from-user",
                    "--password-file",
                    "--from-password-file",
                    "--node-tls-ca",
                    "--from-tls-ca",
                    "--node-tls-cert",
                    "--from-tls-cert",
                    "--node-tls-key",
                    "--from-tls-key");

    static final String SOME_ADDRESS = "HOST:PORT";
    static final String SOME_CONTEXT = "OTHER";

    /// For a cluster that only the operator can name. A command with it fails until the address is filled in.
    public static final Route UNKNOWN = new Route(Map.of("--seed", SOME_ADDRESS), true);

    public Route {
        options = Map.copyOf(options);
    }

    public boolean hasAddress() {
        return ADDRESSES.stream().anyMatch(options::containsKey);
    }

    boolean hasContext() {
        return options.containsKey("--context");
    }

    /// {@return a route to another cluster, for the operator to fill in} Unlike an address, a context brings its login.
    Route placeholder() {
        return hasContext() ? new Route(Map.of("--context", SOME_CONTEXT), true) : UNKNOWN;
    }

    /// {@return the same route with `member` in place of its seeds, if it has any}
    Route through(String member) {
        var changed = new HashMap<>(options);
        changed.replace("--seed", member);
        return new Route(changed, direct);
    }

    boolean isOnlyControlPlane() {
        return options.containsKey("--server") && !direct;
    }

    public List<String> arguments() {
        return words(options, UnaryOperator.identity());
    }

    /// {@return the arguments that take `command` along this route}
    ///
    /// @param usesNodes whether it connects to the nodes itself
    /// @param seeds asked if the command needs nodes, and the route has only a control plane
    List<String> arguments(CommandSpec command, boolean usesNodes, Supplier<String> seeds) {
        var chosen = new HashMap<>(options);
        if (direct) {
            SERVER_LOGIN.forEach(chosen::remove);
        }
        if (command.name().equals("create")) {
            chosen.keySet().retainAll(NODE_LOGIN);
        } else if (command.findOption("--seed") == null && command.findOption("--dir") != null) {
            // `up` and `down` would otherwise act on whichever local cluster they find.
            return hasAddress()
                    ? List.of("--dir", options.getOrDefault("--dir", "DIR"))
                    : List.of();
        } else if (!usesNodes && !direct) {
            NODE_LOGIN.forEach(chosen::remove);
        } else if (isOnlyControlPlane() && command.findOption("--server") == null) {
            chosen.put("--seed", seeds.get());
        }
        return words(chosen, name -> command.findOption(name) == null ? "" : name);
    }

    /// {@return the arguments that name this cluster as the second one of a command}
    List<String> sourceArguments() {
        return hasAddress() && !isOnlyControlPlane()
                ? words(options, name -> AS_SOURCE.getOrDefault(name, ""))
                : UNKNOWN.sourceArguments();
    }

    /// @param spelling returns an empty name for an option to leave out
    private static List<String> words(Map<String, String> values, UnaryOperator<String> spelling) {
        var words = new ArrayList<String>();
        for (String option : OPTIONS) {
            String name = spelling.apply(option);
            String value = values.get(option);
            if (value == null || name.isEmpty()) {
                continue;
            }
            if (value.startsWith("-") || value.startsWith("@")) {
                words.add(name + "=" + value);
            } else {
                words.addAll(value.isEmpty() ? List.of(name) : List.of(name, value));
            }
        }
        return words;
    }
}
