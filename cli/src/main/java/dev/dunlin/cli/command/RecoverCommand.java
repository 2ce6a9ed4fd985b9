// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.StoreOptions;
import dev.dunlin.cli.command.session.BackupRecovery;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.session.WorkflowWatcher;
import dev.dunlin.cli.command.transfer.AcceptOptions;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.CancelWorkflowRequest;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.RecoverRequest;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl recover`.
@Command(
        name = "recover",
        description = {
            "Serve all slots again without the nodes that are down.",
            "Use it only if they are gone for good: they can never rejoin with their data."
                    + " The newest copy of each shard is promoted. It needs the role admin."
        },
        footer = {
            "",
            "Refused (exit 4) if a shard has no copy left, or if a backup is or may be newer,",
            "unless you name a backup or accept the loss. Data that it replaces is set aside.",
            "--from writes to the nodes itself, so it needs their password even with a",
            "control plane. It exits with 5 if the load is not whole. If it is interrupted,",
            "run it again.",
            "",
            "To set data aside, the nodes' user needs +setaside. With --from, it also needs",
            "the rights of restore, and +changefeed|loaded +changefeed|on.",
            "",
            "Examples:",
            "  clusterctl recover --dry-run    all known copies, and what would be lost",
            "  clusterctl recover",
            "  clusterctl recover --seed 10.0.0.4:6379    without a control plane",
            "  clusterctl recover --from backups --dry-run",
            "  clusterctl recover --accept-data-loss --spare 10.0.0.9:6379"
        })
final class RecoverCommand implements Callable<Integer> {
    private final Session session;

    @Mixin ChangeOptions change = new ChangeOptions();

    @Option(
            names = "--from",
            paramLabel = "PLACE",
            description =
                    "Load the stopped shards whose nodes are gone, empty or older from the newest backup in this directory or s3://BUCKET/PREFIX, or from PLACE/NAME. An archive's log is replayed too. Their slots refuse clients until then.")
    @Nullable String from;

    @Mixin StoreOptions store = new StoreOptions();

    @Mixin AcceptOptions accept = new AcceptOptions();

    @Option(
            names = "--skip-memory-check",
            description = "Load the backup even if it seems not to fit under maxmemory.")
    boolean skipMemoryCheck;

    @Option(
            names = "--accept-data-loss",
            description =
                    "Use no backup: shards without a copy start empty,"
                            + " and others with what their nodes have."
                            + " With --from, it only keeps nodes whose data is of unknown age, such as Redis replicas.")
    boolean acceptDataLoss;

    @Option(
            names = "--spare",
            paramLabel = "HOST:PORT",
            description =
                    "An empty node that takes the slots of a lost shard; repeat it for more."
                            + " Without one, another shard takes the slots, which lossless mode does not allow.")
    List<String> spares = new ArrayList<>();

    @Mixin CommonOptions common = new CommonOptions();

    RecoverCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        requireValid();
        if (from != null) {
            return fromBackup(from);
        }
        try (Connection connection = session.connect(common)) {
            var flow = new ChangeFlow(session, connection, common.output, change);
            if (flow.run(plan(connection, flow, 0), clusterctl("recover --yes").asTyped())
                    == ChangeFlow.Outcome.DONE) {
                session.note(
                        Advice.of(
                                "to see which replicas are missing now:\nnext: ",
                                clusterctl("check")));
            }
            return ExitCode.OK.status();
        }
    }

    private void requireValid() {
        if (from == null && (store.isGiven() || skipMemoryCheck || !accept.kinds().isEmpty())) {
            throw CliException.usage(
                    "--accept, --skip-memory-check and the --s3 options are for --from",
                    clusterctl("recover --from PLACE"));
        }
        if (from != null && change.detach) {
            throw CliException.usage(
                    "--from cannot detach, because this command loads the backup itself",
                    "leave out --detach");
        }
    }

    private int fromBackup(String place) {
        NodeLogin login = session.nodeLogin(common);
        try (Connection connection = session.connect(common, login)) {
            var flow = new ChangeFlow(session, connection, common.output, change);
            Plan plan = planWith(place, connection, flow);
            if (!plan.hasHold()) {
                session.note(
                        "note: every slot has a surviving copy that is not known to be older, so the backup is not used");
                ClusterStatus status =
                        connection.call(
                                c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()));
                List<String> lost = reportedLosses(status);
                flow.run(
                        plan.toBuilder()
                                .addAllWarnings(lost.isEmpty() ? emptySlots(place, status) : lost)
                                .build(),
                        clusterctl("recover --yes").asTyped());
                if (!lost.isEmpty() && !change.dryRun && plan.getStepsCount() == 0) {
                    throw new CliException(
                            ExitCode.FINDINGS,
                            "nothing was loaded, because the shards that have lost writes serve clients",
                            "nothing was changed",
                            Advice.of("run the restore that ", clusterctl("check"), " prints"));
                }
                return ExitCode.OK.status();
            }
            return new DataRun(session.terminal())
                    .run(
                            common.output,
                            run ->
                                    new BackupRecovery(
                                                    flow,
                                                    change,
                                                    run,
                                                    clusterctl("recover --yes").asTyped(),
                                                    accept.kinds())
                                            .run(
                                                    plan,
                                                    store.store(
                                                            place,
                                                            session.environment(),
                                                            run,
                                                            null,
                                                            null),
                                                    login,
                                                    skipMemoryCheck,
                                                    session.environment().scratch(),
                                                    new NodeOptions()
                                                            .staging(
                                                                    session.environment(),
                                                                    null,
                                                                    run)));
        }
    }

    /// {@return warnings about shards that serve without their keys} No plan includes such a shard.
    private static List<String> reportedLosses(ClusterStatus status) {
        return status.getFindingsList().stream()
                .filter(finding -> finding.getId().equals("DATA_LOST"))
                .map(finding ->
                        finding.getObject()
                                + ": "
                                + finding.getEvidence()
                                + "; next: "
                                + finding.getRemedy())
                .toList();
    }

    /// {@return the same for Redis and Valkey, which report no loss}
    private List<String> emptySlots(String place, ClusterStatus status) {
        var slots =
                status.getNodesList().stream()
                        .filter(node -> node.hasKeys() && node.getKeys() == 0)
                        .flatMap(node -> node.getSlotsList().stream())
                        .toList();
        if (slots.isEmpty()) {
            return List.of();
        }
        String ranges = Words.ranges(slots).replace(" ", ",");

        return List.of(
                session.terminal()
                        .remedies()
                        .sentence(
                                Advice.of(
                                        "the slots "
                                                + ranges
                                                + " are empty, and the backup may have their keys. For an archive, choose a time with --to-time. To count them, run ",
                                        clusterctl(
                                                "restore",
                                                place,
                                                "--slots",
                                                ranges,
                                                "--dry-run"))));
    }

    /// {@return the plan that compares the survivors with the place}
    private Plan planWith(String place, Connection connection, ChangeFlow flow) {
        long backupMs;
        try {
            backupMs =
                    new DataRun(session.terminal())
                            .query(run ->
                                    BackupRecovery.newestTimeMs(
                                            store.store(
                                                    place, session.environment(), run, null, null),
                                            run));
        } catch (CliException unreadable) {
            Plan plan = plan(connection, flow, 0);
            if (plan.hasHold()
                    || plan.getInventoryList().stream()
                            .anyMatch(copy -> copy.getState().equals("restarted"))) {
                throw unreadable;
            }
            // The survivors have run until the outage, so the loss of the place must not keep them
            // from serving.
            session.note(
                    "warning: the survivors are not compared with "
                            + place
                            + ": "
                            + unreadable.getMessage());
            return plan;
        }
        return plan(connection, flow, backupMs);
    }

    /// First waits for a recovery that was confirmed earlier and is still running.
    private Plan plan(Connection connection, ChangeFlow flow, long backupMs) {
        for (Workflow running :
                connection
                        .call(c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()))
                        .getRunningList()) {
            if (running.getKind().equals("RECOVER")
                    && !running.getPaused()
                    && !change.dryRun
                    && !change.detach) {
                finish(running, connection, flow);
            }
        }
        var request =
                RecoverRequest.newBuilder()
                        .setAcceptDataLoss(acceptDataLoss)
                        .setFromBackup(from != null)
                        .setBackupTimeMs(backupMs)
                        .addAllSpares(spares)
                        .setOptions(ChangeOptions.planOnly())
                        .build();
        return connection.call(c -> c.durability().recover(request)).getPlan();
    }

    /// One that has stopped before it did anything may be from another outage. So it is planned and confirmed again.
    private void finish(Workflow earlier, Connection connection, ChangeFlow flow) {
        if (connection.isInProcess() && earlier.getProgress().getStepsDone() == 0) {
            session.note("cancelling " + earlier.getId() + ", which was interrupted");
            var request = CancelWorkflowRequest.newBuilder().setId(earlier.getId()).build();
            var _ =
                    new WorkflowWatcher(session.terminal(), connection)
                            .watch(connection.call(c -> c.workflows().cancel(request)), 0);
        } else {
            session.note("continuing " + earlier.getId() + ", which is not finished");
            flow.await(earlier);
        }
    }
}
