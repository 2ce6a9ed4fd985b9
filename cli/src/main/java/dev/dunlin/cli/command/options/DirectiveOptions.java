// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.cli.output.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// The directives that `up` gives to every node of a local cluster.
public final class DirectiveOptions {
    /// clusterctl sets these itself.
    private static final Set<String> OWN =
            Set.of(
                    "port",
                    "bind",
                    "dir",
                    "daemonize",
                    "nodes",
                    "cluster-enabled",
                    "cluster-config-file",
                    "cluster-node-timeout",
                    "cluster-port");

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description =
                    "A directive of redis.conf for every node, kept for later starts. May be repeated. To change one, run down first.")
    Map<String, String> set = new LinkedHashMap<>();

    @Option(
            names = "--unset",
            paramLabel = "NAME",
            description = "Remove a directive that --set has given.")
    List<String> unset = new ArrayList<>();

    /// {@return the state with the changed directives}
    ///
    /// @param anyRunning whether a node runs. It would not get a change, so that is refused
    public LocalState applyTo(LocalState state, boolean anyRunning) {
        var directives = new TreeMap<>(state.directives());
        unset.forEach(name -> directives.remove(name.toLowerCase(Locale.ROOT)));
        set.forEach((name, value) -> directives.put(checked(name.toLowerCase(Locale.ROOT)), value));
        if (anyRunning && !directives.equals(state.directives())) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "directives can be changed only while all nodes are stopped",
                    "nothing was changed",
                    Advice.of(
                            clusterctl("config set NAME=VALUE"),
                            " (or ",
                            clusterctl("down"),
                            ", then this command again)"));
        }
        return state.withDirectives(directives);
    }

    private static String checked(String name) {
        if (!name.matches("[a-z][a-z0-9_-]*") || OWN.contains(name)) {
            throw CliException.usage(
                    "--set cannot change \"" + Words.printable(name) + "\"",
                    clusterctl("up --help"));
        }
        if (name.matches(".*pass|.*password|masterauth|primaryauth|user")) {
            throw CliException.usage(
                    "--set takes no passwords, because every user of this machine can read command lines",
                    name.matches("requirepass|masterauth|primaryauth|user")
                            ? Advice.of(
                                    clusterctl("up --password-file FILE"),
                                    ", or --set aclfile=/PATH/FILE")
                            : Advice.of(
                                    clusterctl("up --set include=/PATH/FILE"),
                                    ", with the line \"" + name + " PASSWORD\" in that file"));
        }
        return name;
    }
}
