// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.view.ConfigurationView;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ChangeConfigurationRequest;
import dev.dunlin.controlplane.v1.Configuration;
import dev.dunlin.controlplane.v1.GetConfigurationRequest;
import dev.dunlin.controlplane.v1.ItemKind;
import dev.dunlin.controlplane.v1.ListConfigurationVersionsRequest;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.RemoveItems;
import dev.dunlin.controlplane.v1.RollBack;
import java.util.List;

/// What `config`, `user` and `function` have in common: each reads and changes one kind of item of the stored configuration.
///
/// @param command the name of that command
public record StoredItems(
        Session session,
        Connection connection,
        OutputFormat format,
        ChangeOptions options,
        String command,
        ItemKind kind) {
    /// Throws [CliException] unless a verb has between `min` and `max` arguments.
    public static void requireArguments(
            String command, Object verb, List<String> arguments, int min, int max) {
        if (arguments.size() < min || arguments.size() > max) {
            throw CliException.usage(
                    command
                            + " "
                            + verb
                            + (arguments.size() < min
                                    ? " needs an argument"
                                    : " has too many arguments"),
                    clusterctl(command, "--help"));
        }
    }

    public Configuration read(List<String> patterns) {
        return connection.call(c ->
                c.configuration()
                        .get(
                                GetConfigurationRequest.newBuilder()
                                        .setKind(kind)
                                        .addAllPatterns(patterns)
                                        .build()));
    }

    public void get(List<String> patterns) {
        Configuration configuration = read(patterns);
        if (configuration.getItemsCount() == 0 && !patterns.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "nothing that the nodes share matches "
                            + Words.printable(String.join(" ", patterns)),
                    "",
                    clusterctl(command, "get", "*"));
        }
        session.print(
                format,
                ConfigurationView.render(configuration),
                ConfigurationView.document(configuration));
    }

    public void history() {
        var versions =
                connection
                        .call(c ->
                                c.configuration()
                                        .list(
                                                ListConfigurationVersionsRequest.newBuilder()
                                                        .setKind(kind)
                                                        .build()))
                        .getVersionsList();
        session.print(
                format, ConfigurationView.render(versions), ConfigurationView.document(versions));
    }

    /// @param arguments a version, or nothing
    public void rollBack(List<String> arguments) {
        var rollBack = RollBack.newBuilder().setKind(kind);
        for (String version : arguments) {
            if (!version.matches("\\d{1,18}")) {
                throw CliException.usage("a version is a number", clusterctl(command, "history"));
            }
            rollBack.setVersion(Long.parseLong(version));
        }
        var _ = change(ChangeConfigurationRequest.newBuilder().setRollBack(rollBack));
    }

    public ChangeFlow.Outcome remove(List<String> names) {
        return change(
                ChangeConfigurationRequest.newBuilder()
                        .setRemove(RemoveItems.newBuilder().setKind(kind).addAllNames(names)));
    }

    public ChangeFlow.Outcome change(ChangeConfigurationRequest.Builder request) {
        Plan plan =
                connection
                        .call(c ->
                                c.configuration()
                                        .change(
                                                request.setOptions(ChangeOptions.planOnly())
                                                        .build()))
                        .getPlan();
        return new ChangeFlow(session, connection, format, options)
                .run(plan, ChangeFlow.SAME_WITH_YES);
    }
}
