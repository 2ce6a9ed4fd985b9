// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.controlplane.v1.ClusterIdentity;
import dev.dunlin.controlplane.v1.SetClusterNameRequest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The name of a new cluster.
public final class NameOptions {
    public static final String RULE =
            "1 to 63 ASCII letters, digits, dots, hyphens and underscores, beginning with a letter or digit";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Name of the cluster, which plans, questions and backups show. clusterctl name changes it.")
    @Nullable String name;

    /// {@return the name, if one was given} Call it before anything changes: the nodes can check a name only when they are a cluster.
    public Optional<String> checked() {
        return Optional.ofNullable(name).map(NameOptions::requireValid);
    }

    /// {@return `name`} Throws [CliException] unless it follows [#RULE].
    public static String requireValid(String name) {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw CliException.usage("a cluster name has " + RULE, "choose a name such as shop-eu");
        }
        return name;
    }

    /// Names a cluster that this command has just made.
    public static ClusterIdentity giveToNew(Connection connection, String name) {
        try {
            return give(connection, name);
        } catch (CliException e) {
            throw new CliException(
                    e.exitCode(),
                    String.valueOf(e.getMessage()),
                    "the cluster runs, but has no name",
                    clusterctl("name", name));
        }
    }

    /// @param name empty to remove it
    public static ClusterIdentity give(Connection connection, String name) {
        return connection.call(
                c -> c.cluster().setName(SetClusterNameRequest.newBuilder().setName(name).build()));
    }
}
