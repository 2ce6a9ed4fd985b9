// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.LocalOptions;
import dev.dunlin.cli.command.options.NodeTlsOptions;
import dev.dunlin.cli.command.options.PasswordOptions;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.context.IdentityCheck;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.ClusterSecrets;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.remedy.Remedies;
import dev.dunlin.cli.remedy.Route;
import dev.dunlin.cli.remedy.TypedCommand;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// What all commands of one run share.
///
/// Thread: the command's.
public final class Session {
    private static final String HOME_AND_CLEAR = "\u001b[H\u001b[J";
    private static final String SERVER_DEFAULT = "127.0.0.1:7000";

    private Terminal terminal;
    private Environment environment;
    private @Nullable Context context;
    private LeadSources leads;

    public Session(Terminal terminal, Environment environment) {
        this.terminal = terminal;
        this.environment = environment;
        this.leads = new LeadSources(environment, terminal, true, false);
    }

    public Terminal terminal() {
        return terminal;
    }

    public Environment environment() {
        return environment;
    }

    /// {@return the context that has filled in the options}
    public Optional<Context> context() {
        return Optional.ofNullable(context);
    }

    /// Chooses the cluster of the command that is about to run.
    ///
    /// @param commands finds the commands that it may advise
    public void begin(ParseResult typed, Function<String, Optional<CommandSpec>> commands) {
        var choice = new ClusterChoice(typed, environment, terminal);
        environment = choice.environment();
        context = choice.context();
        terminal =
                terminal.with(
                        new Remedies(
                                choice.own(),
                                choice.partner(),
                                commands,
                                List::of,
                                () -> leads.memberInUse(),
                                new TypedCommand(typed)::repeat));
        leads =
                new LeadSources(
                        environment,
                        terminal,
                        choice.writesKeys(),
                        !typed.hasMatchedOption("--no-control-plane"));
    }

    /// {@return where the command may look for a cluster if these seeds do not lead there}
    ///
    /// @param origin the context that the seeds are from, if any
    public Leads leads(List<String> seeds, Optional<Context> origin) {
        return leads.of(seeds, origin.orElse(null));
    }

    public Connection connect(CommonOptions options) {
        if (options.seed != null) {
            return inProcess(seeds(options, options.seed), nodeLogin(options));
        }
        if (context != null) {
            if (!Collections.disjoint(
                    terminal.remedies().own().options().keySet(), Route.NODE_LOGIN)) {
                throw CliException.usage(
                        "the context "
                                + context.name()
                                + " uses a control plane, which has its own login for the nodes",
                        "the same with --no-control-plane");
            }
            return prepared(toServer(options));
        }
        if (options.password.isGiven()) {
            throw CliException.usage(
                    "a password is for --seed; a control plane has its own",
                    Advice.of(
                            clusterctl("up --password-file FILE"),
                            " (gives it to the local control plane)"));
        }
        if (options.nodeTls.isGiven()) {
            throw CliException.usage(
                    "the --node-tls options are for --seed; a control plane has its own",
                    "for TLS to the control plane: --tls-ca FILE");
        }
        return prepared(toServer(options));
    }

    /// The same, for a command that also talks to the nodes itself. It may have their login beside a control plane.
    public Connection connect(CommonOptions options, NodeLogin login) {
        if (options.seed == null) {
            return prepared(toServer(options));
        }
        return inProcess(seeds(options, options.seed), login);
    }

    /// {@return a control plane in this process} Its journal belongs to the first seed.
    public Connection inProcess(List<String> seeds, NodeLogin login) {
        return prepared(
                Connection.inProcess(
                        seeds,
                        environment.seedDirectory(seeds.getFirst()),
                        login,
                        leads(seeds, context())));
    }

    private Connection prepared(Connection plain) {
        terminal = terminal.with(terminal.remedies().withSeeds(plain::seeds));
        Context chosen = context;
        return (chosen == null
                        ? plain
                        : plain.through(
                                new IdentityCheck(
                                        chosen,
                                        terminal,
                                        status -> leads.remember(chosen, status))))
                .advising(terminal.remedies());
    }

    /// {@return how to log in to the nodes} It may ask for the password.
    public NodeLogin nodeLogin(CommonOptions options) {
        var local = new ClusterDirectory(directory(options));
        return isLocal(options) && !options.password.isGiven() && local.load().isPresent()
                ? new ClusterSecrets(local).nodeLogin()
                : login(options.password, options.nodeTls);
    }

    /// {@return the login that these options give} It may ask for the password.
    public NodeLogin login(PasswordOptions password, NodeTlsOptions tls) {
        return password.login(terminal, environment, tls.files(environment));
    }

    private static List<String> seeds(CommonOptions options, String text) {
        List<String> seeds =
                Stream.of(text.split(",", -1)).map(seed -> requireAddress("--seed", seed)).toList();
        if (options.credentials.isGiven()) {
            throw CliException.usage(
                    "--token-file and the --tls options are for a control plane, and --seed uses none",
                    "for TLS to the nodes: --node-tls-ca FILE");
        }
        return seeds;
    }

    private Connection toServer(CommonOptions options) {
        if (options.server != null || !environment.variable("DUNLIN_SERVER").isEmpty()) {
            String server =
                    options.server == null ? environment.variable("DUNLIN_SERVER") : options.server;
            return Connection.toServer(
                    requireAddress("--server", server),
                    options.credentials.credentials(environment));
        }
        var directory = new ClusterDirectory(directory(options));
        var local = directory.load();
        // The local cluster's token goes nowhere else, and the variables are for other clusters.
        return Connection.toServer(
                local.map(state -> "127.0.0.1:" + state.controlPort()).orElse(SERVER_DEFAULT),
                local.isPresent() && !options.credentials.isGiven()
                        ? new ClusterSecrets(directory).credentials()
                        : options.credentials.credentials(environment));
    }

    /// {@return whether [#connect] goes to the local cluster, if there is one}
    public boolean isLocal(CommonOptions options) {
        return options.seed == null
                && options.server == null
                && environment.variable("DUNLIN_SERVER").isEmpty();
    }

    /// {@return the address in `text`, as the control plane spells it}
    public static String requireAddress(String option, String text) {
        HostPort address = HostPort.parse(text);
        if (address != null) {
            return address.toString();
        }
        throw CliException.usage(
                option + " wants HOST:PORT with a port from 1 to 65535, not \"" + text + "\"",
                clusterctl(
                        option.equals("--seed") ? "status --seed" : "status --server",
                        "127.0.0.1:"
                                + (text.matches("[1-9][0-9]{3,4}")
                                        ? text
                                        : option.equals("--seed") ? "7001" : "7000")));
    }

    public Path directory(LocalOptions options) {
        return options.directory != null
                ? environment.workingDirectory().resolve(options.directory).normalize()
                : environment.clusterDirectory();
    }

    /// Throws [CliException] when the cluster was found only by looking upwards, and another copy
    /// of Dunlin made it. An explicit directory is always accepted.
    public void requireOurs(LocalOptions options, LocalState state) {
        Path home = state.home();
        Path found = directory(options);
        boolean named = options.directory != null || !environment.variable("DUNLIN_DIR").isEmpty();
        if (named
                || home == null
                || home.equals(environment.home())
                || found.startsWith(environment.home())) {
            return;
        }
        throw new CliException(
                ExitCode.PRECONDITION,
                "the cluster in " + found + " belongs to another copy of Dunlin, in " + home,
                "nothing was changed",
                home.resolve("clusterctl") + ", or add --dir " + found);
    }

    /// Prints a line that is only for people.
    public void note(String line) {
        terminal.note(line);
    }

    public void note(Advice line) {
        terminal.note(line);
    }

    /// Prints one of a series of results. A document in JSON takes one line.
    public void printNext(OutputFormat format, String table, Map<String, Object> document) {
        terminal.out()
                .print(
                        switch (format) {
                            case TABLE -> table;
                            case JSON -> Document.renderLine(document) + "\n";
                            case YAML -> "---\n" + Document.render(format, document);
                        });
        terminal.out().flush();
    }

    /// Same, but on a terminal the table replaces the one before it.
    public void printScreen(OutputFormat format, String table, Map<String, Object> document) {
        printNext(
                format, (terminal.outIsTerminal() ? HOME_AND_CLEAR : "") + table + "\n", document);
    }

    /// Prints a result: the table, or the document in the wanted format.
    public void print(OutputFormat format, String table, Map<String, Object> document) {
        if (format == OutputFormat.TABLE) {
            terminal.out().print(table);
        } else {
            terminal.out().print(Document.render(format, document));
        }
        terminal.out().flush();
    }
}
