// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.LoadView;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.controlplane.v1.ClusterLoad;
import dev.dunlin.controlplane.v1.GetLoadRequest;
import dev.dunlin.controlplane.v1.LoadMetric;
import dev.dunlin.controlplane.v1.UserLoads;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl top`.
@Command(
        name = "top",
        description = {
            "Show the busiest users, shards, slots and keys.",
            "On a terminal it refreshes until Ctrl-C. Replicas count only for the users."
        },
        footer = {
            "",
            "It runs HOTKEYS, which replaces the results of an earlier session; --keys 0",
            "avoids that. The nodes' user needs +hotkeys, and +acl|users for the users. With",
            "a control plane, it needs the role viewer.",
            "",
            "A user's CPU is the execution time of its commands. A shard's OVERHEAD is its",
            "memory besides the data: mostly the replication backlog and client buffers.",
            "",
            "Examples:",
            "  clusterctl top",
            "  clusterctl top --by memory --keys 0   the largest slots",
            "  clusterctl top --interval 10 -o json  one measurement, for a script"
        })
final class TopCommand implements Callable<Integer> {
    private static final UserLoads OF_OLDER_CONTROL_PLANE =
            UserLoads.newBuilder()
                    .addUnavailable(
                            "the load by user is unavailable: the control plane is 1.3.0 or older")
                    .build();

    private final Session session;

    /// The order of the slots.
    enum By {
        ops,
        cpu,
        memory
    }

    @Option(
            names = "--by",
            paramLabel = "METRIC",
            defaultValue = "ops",
            description =
                    "Order of the slots: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    By by = By.ops;

    @Option(
            names = "--users",
            paramLabel = "N",
            defaultValue = "10",
            description = "How many ACL users to show, by CPU time. Default: ${DEFAULT-VALUE}.")
    int users = 10;

    @Option(
            names = "--slots",
            paramLabel = "N",
            defaultValue = "5",
            description = "How many slots to show. Default: ${DEFAULT-VALUE}.")
    int slots = 5;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "5",
            description =
                    "How many keys to show by CPU time and by bytes, up to 64. Finding them slows the nodes a little; 0 turns that off. Default: ${DEFAULT-VALUE}.")
    int keys = 5;

    @Option(
            names = "--interval",
            paramLabel = "SECONDS",
            defaultValue = "2",
            description = "Length of each measurement, up to 20. Default: ${DEFAULT-VALUE}.")
    double intervalSeconds = 2;

    @Option(names = "--once", description = "Measure once, even on a terminal.")
    boolean once;

    @Option(
            names = {"-w", "--watch"},
            description = "Repeat, even without a terminal. With -o json: one document a line.")
    boolean watch;

    @Mixin CommonOptions common = new CommonOptions();

    TopCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                GetLoadRequest.newBuilder()
                        .setWindowMs((int) (intervalSeconds * 1000))
                        .setUsersMax(users)
                        .setSlotsMax(slots)
                        .setKeysMax(keys)
                        .setOrder(
                                switch (by) {
                                    case ops -> LoadMetric.LOAD_METRIC_OPS;
                                    case cpu -> LoadMetric.LOAD_METRIC_CPU;
                                    case memory -> LoadMetric.LOAD_METRIC_MEMORY;
                                })
                        .build();
        boolean repeats =
                !once
                        && (watch
                                || (session.terminal().outIsTerminal()
                                        && common.output == OutputFormat.TABLE));
        try (Connection connection = session.connect(common)) {
            do {
                ClusterLoad load = connection.call(c -> c.load().get(request));
                if (users > 0 && !load.hasUsers()) {
                    load = load.toBuilder().setUsers(OF_OLDER_CONTROL_PLANE).build();
                }
                if (repeats) {
                    session.printScreen(
                            common.output, LoadView.render(load), LoadView.document(load));
                } else {
                    session.print(common.output, LoadView.render(load), LoadView.document(load));
                }
            } while (repeats && !session.terminal().out().checkError());
        }
        return ExitCode.OK.status();
    }
}
