// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.SourceLoginOptions;
import dev.dunlin.cli.command.options.SourceNameOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.ClusterSecrets;
import dev.dunlin.cli.local.LocalState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The other cluster of `clusterctl standby` and `compare`.
public final class PartnerOptions {
    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            description = "A node of the other cluster, or several with commas.")
    @Nullable String address;

    @Option(
            names = "--from-dir",
            paramLabel = "DIR",
            description = "Instead of --from: the directory of another local cluster.")
    @Nullable Path directory;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    CommandSpec command;

    @Mixin SourceLoginOptions login = new SourceLoginOptions();

    public boolean isGiven() {
        return address != null || directory != null;
    }

    public Optional<Context> context(Session session) {
        return login.context(session.environment());
    }

    /// {@return the same as [#servers], for a source that may be a hosted service}
    public Servers servers(
            Session session, DataOptions cluster, SourceNameOptions name, DataRun run)
            throws IOException {
        Servers servers = open(session, cluster, run);
        return directory == null ? servers.requiring(name.names(login)) : servers;
    }

    /// {@return the other cluster of a pair} The rights of its user do not include CLUSTER INFO.
    public Servers servers(Session session, DataOptions cluster, DataRun run) throws IOException {
        Servers servers = open(session, cluster, run);
        servers.discovery().askOnlyForNodes();
        return servers;
    }

    private Servers open(Session session, DataOptions cluster, DataRun run) throws IOException {
        if (address != null && directory == null) {
            NodeLogin given = login.login(session.environment());
            List<String> seeds = DataOptions.addresses(address);
            return cluster.servers(seeds, given, session.leads(seeds, context(session)), run)
                    .asSecondCluster();
        }
        if (directory == null || address != null) {
            throw CliException.usage(
                    "name the other cluster, with either --from or --from-dir, or with --from-context",
                    commandName(command.name()) + " --help");
        }
        var local =
                new ClusterDirectory(
                        session.environment().workingDirectory().resolve(directory).normalize());
        LocalState state =
                local.load()
                        .orElseThrow(() ->
                                new CliException(
                                        ExitCode.NOT_FOUND,
                                        "there is no cluster in " + directory,
                                        "nothing was changed",
                                        clusterctl("up --dir", String.valueOf(directory))));
        return cluster.servers(
                        DataOptions.addresses(state),
                        new ClusterSecrets(local).nodeLogin(),
                        Leads.NONE,
                        run)
                .asSecondCluster();
    }
}
