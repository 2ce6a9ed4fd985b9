// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CredentialOptions;
import dev.dunlin.cli.command.options.NodeTlsOptions;
import dev.dunlin.cli.command.options.OutputOptions;
import dev.dunlin.cli.command.options.PasswordOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.context.ContextStore;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// `clusterctl context`.
@Command(
        name = "context",
        description = {
            "Store how to reach a cluster, under a name.",
            "Other commands take that name with --context or $DUNLIN_CONTEXT, and check the cluster's id."
                    + " A context has the paths of secrets, not the secrets.",
            "",
            "list    Show all contexts.",
            "show    Show one context.",
            "set     Test the options, and store exactly these. Variables are ignored.",
            "delete  Delete a context. The cluster and the files of its secrets stay."
        },
        footer = {
            "",
            "Each context is a file in ~/.config/dunlin/contexts, or below $XDG_CONFIG_HOME.",
            "",
            "Examples:",
            "  clusterctl context set shop --seed 10.0.0.1:6379 --password-file password",
            "  clusterctl context set test --server 10.0.1.1:7000 --seed 10.0.1.1:6379",
            "  clusterctl check --context shop"
        })
final class ContextCommand implements Callable<Integer> {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private final Session session;

    /// What to do.
    enum Verb {
        list,
        show,
        set,
        delete
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "VERB",
            description = "${COMPLETION-CANDIDATES}. Default: list.")
    Verb verb = Verb.list;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The context.")
    String name = "";

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description = "The control plane, if the cluster has one.")
    @Nullable String server;

    @Option(
            names = "--seed",
            paramLabel = "HOST:PORT",
            description = "Some nodes, with commas. Commands such as backup and restore need them.")
    @Nullable String seed;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "Store this id, and do not connect. With none, no id is checked.")
    @Nullable String clusterId;

    @Option(
            names = "--replace",
            description = "Allow it even if the name stands for another cluster so far.")
    boolean replace;

    @Mixin CredentialOptions credentials = new CredentialOptions();
    @Mixin PasswordOptions password = new PasswordOptions();
    @Mixin NodeTlsOptions nodeTls = new NodeTlsOptions();
    @Mixin OutputOptions format = new OutputOptions();
    @Spec @Nullable CommandSpec spec;

    ContextCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ParseResult typed = Objects.requireNonNull(spec).commandLine().getParseResult();
        if ((verb == Verb.list) != name.isEmpty()) {
            throw usage(verb + (name.isEmpty() ? " needs a name" : " takes no name"));
        }
        if (verb != Verb.set
                && typed.matchedOptions().stream()
                        .anyMatch(option -> !option.longestName().equals("--output"))) {
            throw usage(verb + " takes no option but --output");
        }
        var store = new ContextStore(session.environment());
        switch (verb) {
            case list -> list(store);
            case show -> {
                Context context = store.load(name);
                session.print(format.output, context.text(), document(context));
            }
            case set -> set(store, options(typed));
            case delete -> {
                store.delete(name);
                Map<String, Object> document = Document.of("ContextDeletion");
                document.put("metadata", Document.map("name", name));
                session.print(format.output, "Deleted the context " + name + "\n", document);
            }
        }
        return ExitCode.OK.status();
    }

    private void list(ContextStore store) {
        var table = new Table("NAME", "CLUSTER", "SERVER", "SEEDS");
        var items = new ArrayList<Map<String, Object>>();
        for (String each : store.names()) {
            try {
                Context context = store.load(each);
                table.row(
                        each,
                        shortId(context.clusterId()),
                        context.options().getOrDefault("--server", "-"),
                        context.options().getOrDefault("--seed", "-"));
                items.add(document(context));
            } catch (CliException e) {
                session.note("warning: " + e.getMessage());
            }
        }
        session.print(
                format.output,
                items.isEmpty()
                        ? Advice.of("No contexts; see ", clusterctl("context --help"), "\n").text()
                        : table.render(),
                Document.list("ContextList", items));
    }

    private Map<String, String> options(ParseResult typed) {
        var options = new HashMap<String, String>();
        for (String option : Context.OPTIONS) {
            switch (typed.<Object>matchedOptionValue(option, "")) {
                case Path path ->
                        options.put(
                                option,
                                session.environment().workingDirectory().resolve(path).toString());
                case String text when !text.isEmpty() -> options.put(option, text);
                case Boolean on when on -> options.put(option, "");
                default -> {}
            }
        }
        return options;
    }

    private void set(ContextStore store, Map<String, String> options) {
        Path file = store.file(name);
        if ("".equals(clusterId)) {
            throw usage("--cluster-id is empty");
        }
        Context context;
        try {
            context =
                    new Context(
                            name,
                            clusterId == null || clusterId.equals(Context.NO_ID) ? "" : clusterId,
                            options);
        } catch (IllegalArgumentException e) {
            throw usage("cannot store the context: " + e.getMessage());
        }
        String label = shortId(context.clusterId());
        if (clusterId == null) {
            ClusterTag found = identify();
            context = new Context(name, found.id(), options);
            label = found.label();
        }
        String before = replace || Files.notExists(file) ? "" : store.load(name).clusterId();
        if (!before.isEmpty() && !before.equals(context.clusterId())) {
            throw refused(
                    "the context "
                            + name
                            + " is for the cluster "
                            + shortId(before)
                            + ", not for "
                            + label,
                    "choose another name, or add --replace");
        }
        store.save(context);
        session.print(
                format.output,
                "Stored the context "
                        + name
                        + (context.clusterId().isEmpty() ? "" : " for the cluster " + label)
                        + " in "
                        + file
                        + "\n",
                document(context));
    }

    /// {@return the cluster that both the control plane and the seeds lead to}
    private ClusterTag identify() {
        var found = new ArrayList<ClusterTag>();
        if (server != null) {
            try (var connection =
                    Connection.toServer(
                            Session.requireAddress("--server", server),
                            credentials.credentials(session.environment()))) {
                found.add(
                        ClusterLabel.tag(
                                connection
                                        .call(c ->
                                                c.cluster()
                                                        .getStatus(
                                                                GetStatusRequest
                                                                        .getDefaultInstance()))
                                        .getCluster()));
            }
        }
        if (seed != null) {
            found.addAll(askSeeds(DataOptions.addresses(seed)));
        }
        if (!found.stream().allMatch(ClusterTag::isKnown)) {
            throw refused(
                    "an address leads to nodes without a cluster id",
                    "create the cluster first; for Redis, an early release or a single server, add --cluster-id none");
        }
        if (found.stream().map(ClusterTag::id).distinct().count() > 1) {
            throw refused(
                    "the addresses lead to different clusters: "
                            + String.join(
                                    ", ",
                                    found.stream().map(ClusterTag::label).distinct().toList()),
                    "check --server and --seed");
        }
        return found.getFirst();
    }

    private List<ClusterTag> askSeeds(List<String> seeds) {
        NodeLogin login = session.login(password, nodeTls);
        var found = new ArrayList<ClusterTag>();
        var failures = new ArrayList<CliException>();
        for (String each : seeds) {
            try {
                found.add(
                        new DataRun(session.terminal())
                                .query(run ->
                                        ClusterTag.of(
                                                run.open()
                                                        .add(
                                                                new Servers(
                                                                                List.of(each),
                                                                                login,
                                                                                Duration.ZERO)
                                                                        .impatient(SILENCE_MAX)))));
            } catch (CliException e) {
                failures.add(e);
            }
        }
        if (found.isEmpty()) {
            throw failures.getFirst();
        }
        failures.forEach(failure -> session.note("warning: " + failure.getMessage()));
        return found;
    }

    private static String shortId(String id) {
        return id.isEmpty() ? Context.NO_ID : new ClusterTag(id, "").label();
    }

    private static Map<String, Object> document(Context context) {
        var settings = new TreeMap<String, Object>();
        context.options()
                .forEach((option, value) ->
                        settings.put(option.substring(2), value.isEmpty() ? true : value));
        Map<String, Object> document = Document.of("Context");
        document.put(
                "metadata", Document.map("name", context.name(), "clusterId", context.clusterId()));
        document.put("spec", settings);
        return document;
    }

    private static CliException usage(String what) {
        return CliException.usage(what, clusterctl("context --help"));
    }

    private static CliException refused(String what, String next) {
        return new CliException(ExitCode.PRECONDITION, what, "nothing was stored", next);
    }
}
