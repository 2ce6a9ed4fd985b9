// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.command.options.LocalOptions;
import dev.dunlin.cli.command.options.NodeTlsOptions;
import dev.dunlin.cli.command.options.PasswordOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.ClusterSecrets;
import dev.dunlin.cli.local.LocalState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The cluster of `backup`, `archive`, `restore`, `import` and `standby`. They talk to its nodes themselves, so they work
/// when no control plane is left.
public final class DataOptions extends LocalOptions {
    private static final Duration LABEL_WAIT = Duration.ofSeconds(5);

    @Option(
            names = "--seed",
            paramLabel = "HOST:PORT",
            description =
                    "A node of the cluster, several with commas, or a single server. Default: the local cluster.")
    @Nullable String seed;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description =
                    "How long to wait for nodes that are down and for slot migrations. Default: ${DEFAULT-VALUE}.")
    int waitSeconds;

    @Mixin PasswordOptions password = new PasswordOptions();

    @Mixin NodeTlsOptions nodeTls = new NodeTlsOptions();

    private record Access(List<String> seeds, NodeLogin login, Leads leads) {}

    /// It is kept, so that a password is asked for only once.
    private @Nullable Access access;

    /// {@return whether the command line names a cluster}
    public boolean isNamed() {
        return seed != null || directory != null;
    }

    public Servers servers(Session session, DataRun run) throws IOException {
        Access nodes = access(session, run);
        return servers(nodes.seeds(), nodes.login(), nodes.leads(), run);
    }

    /// {@return how a plan or a question names the cluster} If its nodes do not answer, that is by a seed.
    public ClusterLabel label(Session session, DataRun run) {
        String first = access(session, run).seeds().getFirst();
        try (Servers impatient = servers(session, run).impatient(LABEL_WAIT)) {
            return ClusterLabel.of(ClusterTag.of(impatient), first);
        } catch (IOException _) {
            // The command itself reports that.
            return ClusterLabel.of(ClusterTag.NONE, first);
        }
    }

    /// {@return a control plane in this process, for the same cluster}
    public Connection controlPlane(Session session, DataRun run) {
        Access nodes = access(session, run);
        return session.inProcess(nodes.seeds(), nodes.login());
    }

    private Access access(Session session, DataRun run) {
        if (access == null) {
            access = find(session, run);
        }
        return access;
    }

    private Access find(Session session, DataRun run) {
        NodeLogin login = run.ask(() -> session.login(password, nodeTls));
        if (seed != null) {
            return new Access(
                    addresses(seed),
                    login.onlyFor(session.context().map(Context::clusterId).orElse("")),
                    session.leads(addresses(seed), session.context()));
        }
        if (session.context().isPresent()) {
            throw session.context().orElseThrow().lacksSeeds();
        }
        var local = new ClusterDirectory(session.directory(this));
        // A user who has set DUNLIN_SERVER does not mean the local cluster.
        LocalState state =
                local.load()
                        .filter(_ ->
                                directory != null
                                        || session.environment()
                                                .variable("DUNLIN_SERVER")
                                                .isEmpty())
                        .orElseThrow(() ->
                                CliException.usage(
                                        "this command needs the address of a node",
                                        Advice.of(
                                                "add --context NAME or --seed HOST:PORT, or start a local cluster with ",
                                                clusterctl("up"))));
        session.requireOurs(this, state);
        return new Access(
                addresses(state),
                password.isGiven() ? login : new ClusterSecrets(local).nodeLogin(),
                Leads.NONE);
    }

    public Servers servers(List<String> seeds, NodeLogin login, Leads leads, DataRun run)
            throws IOException {
        Servers servers =
                run.open().add(new Servers(seeds, login, Duration.ofSeconds(waitSeconds)));
        servers.discovery().use(leads);
        return servers;
    }

    public static List<String> addresses(String list) {
        return List.of(list.split(",", -1));
    }

    static List<String> addresses(LocalState local) {
        return local.nodePorts().stream().map(port -> "127.0.0.1:" + port).toList();
    }
}
