// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.session.StoredItems;
import dev.dunlin.controlplane.v1.ChangeConfigurationRequest;
import dev.dunlin.controlplane.v1.ItemKind;
import dev.dunlin.controlplane.v1.SetSettings;
import dev.dunlin.controlplane.v1.SyncConfiguration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl config`.
@Command(
        name = "config",
        description = {
            "Show and change the settings of all nodes.",
            "A change is checked on every node first. Every node stores it, applies it over its redis.conf at each start, and a new node gets it before it joins."
        },
        footer = {
            "",
            "A rollback is refused across a change that was made with --seed, because the",
            "control plane's history does not contain it.",
            "",
            "With a control plane, get and history need the role viewer, and changes need",
            "admin. The nodes' user needs +storedconfig.",
            "",
            "Examples:",
            "  clusterctl config get                 what is stored, and what differs",
            "  clusterctl config get 'maxmemory*'",
            "  clusterctl config set maxmemory=2gb maxmemory-policy=allkeys-lru",
            "  clusterctl config unset maxmemory     back to each node's own value",
            "  clusterctl config history --all       with users and functions",
            "  clusterctl config rollback            take back the last change",
            "  clusterctl config rollback 3 --all    everything as in version 3",
            "  clusterctl config sync                set all stored items again"
        })
final class ConfigCommand implements Callable<Integer> {
    private final Session session;

    /// What to do.
    enum Verb {
        get,
        set,
        unset,
        history,
        rollback,
        sync
    }

    @Parameters(index = "0", paramLabel = "VERB", description = "${COMPLETION-CANDIDATES}")
    Verb verb = Verb.get;

    @Parameters(
            index = "1..*",
            paramLabel = "ARGUMENT",
            description = "Names for get and unset, NAME=VALUE for set, a version for rollback.")
    List<String> arguments = new ArrayList<>();

    @Option(
            names = "--all",
            description = "For get, history and rollback: include users and function libraries.")
    boolean all;

    @Mixin ChangeOptions change = new ChangeOptions();

    @Mixin CommonOptions common = new CommonOptions();

    ConfigCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        switch (verb) {
            case get ->
                    StoredItems.requireArguments("config", verb, arguments, 0, Integer.MAX_VALUE);
            case set, unset ->
                    StoredItems.requireArguments("config", verb, arguments, 1, Integer.MAX_VALUE);
            case rollback -> StoredItems.requireArguments("config", verb, arguments, 0, 1);
            case history, sync -> StoredItems.requireArguments("config", verb, arguments, 0, 0);
        }
        Map<String, String> values = verb == Verb.set ? values() : Map.of();
        try (Connection connection = session.connect(common)) {
            var items =
                    new StoredItems(
                            session,
                            connection,
                            common.output,
                            change,
                            "config",
                            all && verb != Verb.unset
                                    ? ItemKind.ITEM_KIND_UNSPECIFIED
                                    : ItemKind.ITEM_KIND_SETTING);
            switch (verb) {
                case get -> items.get(arguments);
                case set ->
                        items.change(
                                ChangeConfigurationRequest.newBuilder()
                                        .setSetSettings(
                                                SetSettings.newBuilder().putAllValues(values)));
                case unset -> items.remove(arguments);
                case history -> items.history();
                case rollback -> items.rollBack(arguments);
                case sync ->
                        items.change(
                                ChangeConfigurationRequest.newBuilder()
                                        .setSync(SyncConfiguration.getDefaultInstance()));
            }
        }
        return ExitCode.OK.status();
    }

    /// It also takes `NAME VALUE`, as CONFIG SET does.
    private Map<String, String> values() {
        if (arguments.size() == 2 && !arguments.getFirst().contains("=")) {
            return Map.of(arguments.getFirst(), arguments.getLast());
        }
        var values = new LinkedHashMap<String, String>();
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            if (equals < 1) {
                throw CliException.usage(
                        "each argument of config set must be NAME=VALUE",
                        Advice.of(
                                clusterctl("config set", "save=3600 1"),
                                " (quote a value with spaces)"));
            }
            values.put(argument.substring(0, equals), argument.substring(equals + 1));
        }
        return values;
    }
}
