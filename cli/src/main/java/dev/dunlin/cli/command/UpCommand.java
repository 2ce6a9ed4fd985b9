// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.DirectiveOptions;
import dev.dunlin.cli.command.options.LocalOptions;
import dev.dunlin.cli.command.options.NameOptions;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.PasswordOptions;
import dev.dunlin.cli.command.options.WarmUpOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.session.UpgradeGuard;
import dev.dunlin.cli.command.session.WorkflowWatcher;
import dev.dunlin.cli.command.view.StatusView;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.ClusterSecrets;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.cli.local.WaitNotes;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.CreateClusterRequest;
import dev.dunlin.controlplane.v1.DurabilityMode;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.ListWorkflowsRequest;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.RetryWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl up`.
@Command(
        name = "up",
        description = {
            "Start a cluster on this machine and wait until it serves.",
            "A new cluster is lossless, and its nodes keep an append-only file.",
            "An existing cluster keeps its nodes and slots: only stopped processes are started."
        },
        footer = {
            "",
            "Examples:",
            "  clusterctl up                        3 primaries and 3 replicas on ports",
            "                                       7001-7006, the control plane on 7000",
            "  clusterctl up --shards 4 --replicas 2 --port-base 7101",
            "  clusterctl up --shards 1             failover without a cluster client",
            "  clusterctl up --durability async     faster writes, which a failover can lose",
            "  clusterctl up --set maxmemory=1gb --set maxmemory-policy=allkeys-lru",
            "  clusterctl up --in-process           all nodes in one process",
            "  clusterctl up --ask-password         a new cluster that requires a password",
            "",
            "Then:",
            "  redis-cli -c -p 7001",
            "  clusterctl status",
            "  clusterctl down"
        })
final class UpCommand implements Callable<Integer> {
    private static final int SHARDS = 3;
    private static final int REPLICAS = 1;
    private static final int REPLICAS_OF_ONE_SHARD = 2;
    private static final int PORT_BASE = 7001;
    private static final long NODE_TIMEOUT_MS = 5_000;
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long WARM_POLL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Session session;

    @Mixin LocalOptions common = new LocalOptions();
    @Mixin NodeOptions node = new NodeOptions();
    @Mixin PasswordOptions password = new PasswordOptions();

    @Option(
            names = "--shards",
            paramLabel = "N",
            description =
                    "Primaries: 1, or at least 3. One shard also serves clients without cluster support, 1000 above each node's port, Sentinel clients, 2000 and 4000 above it, and readers, 3000 above it. Default: 3.")
    @Nullable Integer shards;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replicas of each primary. Default: 1, but 2 for one shard.")
    @Nullable Integer replicas;

    @Option(
            names = "--accept-no-failover",
            description = "Allow one shard with one replica. Two nodes have no automatic failover.")
    boolean acceptNoFailover;

    @Option(
            names = "--port-base",
            paramLabel = "PORT",
            description = "Port of the first node; the others follow. Default: 7001.")
    @Nullable Integer portBase;

    @Option(
            names = "--control-port",
            paramLabel = "PORT",
            description =
                    "Port of the control plane. Default: the first free one below the first node.")
    @Nullable Integer controlPort;

    @Option(
            names = "--node-timeout",
            paramLabel = "MS",
            description =
                    "Time without an answer after which a node counts as failing. Default: 5000.")
    @Nullable Long nodeTimeoutMs;

    @Option(names = "--in-process", description = "Run all nodes in one process.")
    @Nullable Boolean inProcess;

    @Mixin NewDurability durability = new NewDurability();
    @Mixin WarmUpOptions warmUp = new WarmUpOptions();
    @Mixin NameOptions naming = new NameOptions();
    @Mixin DirectiveOptions directives = new DirectiveOptions();

    UpCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var directory = new ClusterDirectory(session.directory(common));
        Path existing = directory.path();
        Optional<String> name = naming.checked();
        directory.requireOutsidePackage(session.environment().home());
        try (var _ = directory.lock()) {
            var known = directory.load();
            known.ifPresent(state -> session.requireOurs(common, state));
            known.ifPresent(state -> requireSame(existing, state));
            LocalState state = known.orElseGet(this::fresh);
            state = directives.applyTo(state, LocalCluster.hasRunningNode(directory, state));
            NodeLogin login = password.login(session.terminal(), session.environment(), null);
            var secrets = new ClusterSecrets(directory);
            if (password.isOwn(session.environment())) {
                usePassword(secrets, login, known.isEmpty());
            }
            var cluster =
                    new LocalCluster(
                            directory, node.launcher(session.environment()), session::note, login);
            UpgradeGuard.check(cluster, state);
            long running = state.processes().stream().filter(cluster::isRunning).count();
            if (running < state.processes().size()) {
                session.terminal()
                        .err()
                        .println(
                                (known.isEmpty() ? "starting " : "starting what is down of ")
                                        + state.nodePorts().size()
                                        + " nodes and a control plane in "
                                        + directory.path()
                                        + " ...");
            }
            state = cluster.start(state);
            if (!secrets.exist() && !login.password().isEmpty() && wantsPassword(state)) {
                session.note("giving the control plane the nodes' password ...");
                state = cluster.restartControlPlane(state);
            }
            try (Connection connection =
                    Connection.toServer("127.0.0.1:" + state.controlPort(), secrets.credentials())
                            .advising(session.terminal().remedies())) {
                if (!state.created()) {
                    create(connection, state);

                    state = cluster.created(state);
                }
                ClusterStatus ready = awaitWarm(connection, awaitReady(connection));
                ClusterStatus status =
                        name.map(wanted -> named(connection, ready, wanted)).orElse(ready);
                cluster.requireRunning(state);
                requireDurability(status);
                if (password.isOwn(session.environment()) && !secrets.exist()) {
                    requireLocked(state);
                }
                noteNonMembers(state, status);
                report(directory, state, status, ConsoleAddress.of(connection));
            }
            return ExitCode.OK.status();
        }
    }

    /// After a recovery, a process may run at the address of a lost node.
    private void noteNonMembers(LocalState state, ClusterStatus status) {
        for (int port : state.nodePorts()) {
            if (status.getNodesList().stream().noneMatch(member -> member.getPort() == port)) {
                String address = "127.0.0.1:" + port;
                session.note(
                        Advice.of(
                                address
                                        + " runs, but is not a member; if it is empty, add it with ",
                                clusterctl("add-node", address, "--replica")));
            }
        }
    }

    /// Only a new cluster gets the password.
    private void usePassword(ClusterSecrets secrets, NodeLogin login, boolean isNew) {
        if (isNew) {
            if (!login.user().isEmpty() && !login.user().equals("default")) {
                throw CliException.usage(
                        "a new cluster has only the user \"default\"",
                        Advice.of(clusterctl("up"), " without --user and DUNLIN_USER"));
            }
            secrets.create(PasswordOptions.newPassword(session.terminal(), login));
        } else if (secrets.exist() && !secrets.isPassword(login.password())) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "this cluster was made with another password",
                    "nothing was changed",
                    Advice.of(
                            clusterctl("up"),
                            " without a password (it uses " + secrets.passwordFile() + ")"));
        }
    }

    /// An operator who gives a password expects it to protect the nodes.
    private static void requireLocked(LocalState state) {
        if (LocalCluster.hasOpenNode(state)) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "this cluster was made without a password, and its nodes still serve clients that have none",
                    "all processes run",
                    Advice.of(
                            "make a new cluster with the password in another --dir, and copy the keys with backup and restore; to go on without one, run ",
                            clusterctl("up")));
        }
    }

    /// {@return whether nodes refuse the control plane, which was started without their password}
    private static boolean wantsPassword(LocalState state) {
        try (Connection connection =
                Connection.toServer("127.0.0.1:" + state.controlPort(), ClientCredentials.NONE)) {
            var _ =
                    connection.call(
                            c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()));
            return false;
        } catch (CliException e) {
            return e.exitCode() == ExitCode.DENIED;
        }
    }

    private LocalState fresh() {
        int base = portBase == null ? PORT_BASE : portBase;
        int shardCount = shards == null ? SHARDS : shards;
        int usualReplicas = shardCount == 1 ? REPLICAS_OF_ONE_SHARD : REPLICAS;
        int replicaCount = replicas == null ? usualReplicas : replicas;
        if (shardCount == 1) {
            requireEnoughNodes(replicaCount);
        }
        LocalState state =
                LocalCluster.plan(
                                shardCount,
                                replicaCount,
                                base,
                                controlPort == null
                                        ? LocalCluster.defaultControlPort(base)
                                        : controlPort,
                                nodeTimeoutMs == null ? NODE_TIMEOUT_MS : nodeTimeoutMs,
                                Boolean.TRUE.equals(inProcess))
                        .madeBy(session.environment().home());
        return durability.mode == DurabilityCommand.Mode.lossless
                ? state.withAppendfsync("always")
                : state;
    }

    private void requireEnoughNodes(int replicaCount) {
        AdvisedCommand three = clusterctl("up --shards 1 --replicas 2").asTyped();
        if (replicaCount < REPLICAS_OF_ONE_SHARD
                && durability.mode == DurabilityCommand.Mode.lossless) {
            throw CliException.usage(
                    "lossless mode needs 3 nodes as keepers",
                    three.with("--durability", "lossless"));
        }
        if (replicaCount == 1 && !acceptNoFailover) {
            throw CliException.usage(
                    "two nodes cannot fail over: one node alone is no majority",
                    Advice.of(three, " (or add --accept-no-failover)"));
        }
    }

    /// Options of `up` never change an existing cluster, so they have to agree with it.
    private void requireSame(Path directory, LocalState state) {
        requireSame(directory, "--shards", shards, state.shards(), clusterctl("add-node"));
        requireSame(
                directory,
                "--replicas",
                replicas,
                state.replicas(),
                clusterctl("add-node --replica"));
        Advice other =
                Advice.of(
                        clusterctl("down --wipe"),
                        ", or ",
                        clusterctl("up --dir DIR"),
                        " for another cluster");
        requireSame(directory, "--port-base", portBase, state.portBase(), other);
        requireSame(directory, "--control-port", controlPort, state.controlPort(), other);
        requireSame(directory, "--node-timeout", nodeTimeoutMs, state.nodeTimeoutMs(), other);
        requireSame(directory, "--in-process", inProcess, state.inProcess(), other);
    }

    private static void requireSame(
            Path directory, String option, @Nullable Object wanted, Object is, Advice next) {
        if (wanted != null && !wanted.equals(is)) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "the cluster in " + directory + " was made with " + option + " " + is,
                    "nothing was changed",
                    next);
        }
    }

    /// Joins the nodes into one cluster. If an earlier run was interrupted while doing so, waits
    /// for its workflow. A workflow that has failed, because a node was down, is retried.
    private void create(Connection connection, LocalState state) {
        Workflow unfinished =
                connection
                        .call(c -> c.workflows().list(ListWorkflowsRequest.getDefaultInstance()))
                        .getWorkflowsList()
                        .stream()
                        .filter(workflow -> workflow.getKind().equals("CREATE_CLUSTER"))
                        .findFirst()
                        .orElse(Workflow.getDefaultInstance());
        if (warmUp.skip && unfinished.getState() == WorkflowState.WORKFLOW_STATE_RUNNING) {
            session.note(
                    "an earlier run is still creating the cluster; --no-wait-warm-up does not apply to that");
        }
        var retry = RetryWorkflowRequest.newBuilder().setId(unfinished.getId()).build();
        Workflow workflow =
                switch (unfinished.getState()) {
                    case WORKFLOW_STATE_RUNNING, WORKFLOW_STATE_SUCCEEDED -> unfinished;
                    case WORKFLOW_STATE_FAILED -> connection.call(c -> c.workflows().retry(retry));
                    default -> start(connection, state);
                };
        Workflow ended = new WorkflowWatcher(session.terminal(), connection).watch(workflow, 0);
        WorkflowWatcher.requireSuccess(ended);
    }

    private Workflow start(Connection connection, LocalState state) {
        var addresses = state.nodePorts().stream().map(port -> "127.0.0.1:" + port).toList();
        var request =
                CreateClusterRequest.newBuilder()
                        .addAllAddresses(addresses)
                        .setReplicasPerShard(state.replicas())
                        .setDurability(
                                state.appendfsync() == null
                                        ? durability.requested()
                                        : DurabilityMode.DURABILITY_MODE_LOSSLESS)
                        .setKeepDirectives(true)
                        // A new cluster with two nodes gets here only with that option.
                        .setAcceptNoFailover(true)
                        .setOptions(
                                dev.dunlin.controlplane.v1.ChangeOptions.newBuilder()
                                        .setNoWaitWarmUp(warmUp.skip))
                        .build();
        var dryRun = request.toBuilder().setOptions(ChangeOptions.planOnly()).build();
        connection.call(c -> c.cluster().create(dryRun)).getPlan().getWarningsList().stream()
                .filter(Phrase.IS_ASYNC::isIn)
                .forEach(session::note);
        return connection.call(c -> c.cluster().create(request)).getWorkflow();
    }

    /// A cluster without a name gets one, because an earlier run may have been interrupted just before that.
    private static ClusterStatus named(Connection connection, ClusterStatus status, String wanted) {
        String name = ClusterLabel.tag(status.getCluster()).name();
        if (name.isEmpty()) {
            return status.toBuilder().setCluster(NameOptions.giveToNew(connection, wanted)).build();
        }
        if (!name.equals(wanted)) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "the name of this cluster is " + name,
                    "all processes run",
                    clusterctl("name", wanted));
        }
        return status;
    }

    /// The mode is stored in the nodes, so it is known only once they run.
    private void requireDurability(ClusterStatus status) {
        String mode = status.hasDurability() ? status.getDurability().getMode() : "async";
        DurabilityCommand.Mode wanted = durability.mode;
        if (wanted != null && !wanted.name().equals(mode)) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "the durability of this cluster is " + mode,
                    "all processes run",
                    clusterctl("durability", wanted));
        }
    }

    private ClusterStatus awaitReady(Connection connection) {
        long deadlineNs = System.nanoTime() + READY_TIMEOUT.toNanos();
        var waiting = new WaitNotes(session::note);
        String readyBefore = "";
        long unhinderedNs = System.nanoTime();
        while (true) {
            ClusterStatus status =
                    connection.call(
                            c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()));
            boolean copying =
                    status.getNodesList().stream()
                                    .anyMatch(node ->
                                            node.hasReplicationLinkUp()
                                                    && !node.getReplicationLinkUp())
                            || status.getDurability().getShardsList().stream()
                                    .anyMatch(shard ->
                                            shard.getMinCopies() > 0 && !shard.getComplete());
            boolean ready = status.getHealthy() && !copying;
            boolean late = System.nanoTime() > deadlineNs;
            // The nodes are not asked at the same instant, so one answer can miss a failover.
            boolean settled =
                    status.getFingerprint().equals(readyBefore)
                            && status.getFindingsList().stream()
                                    .noneMatch(finding -> finding.getId().equals("VIEWS_DIFFER"));
            if (ready && (settled || late || status.getRunningCount() > 0)) {
                return status;
            }
            readyBefore = ready ? status.getFingerprint() : "";
            Optional<StartObstacle> obstacle = StartObstacle.of(status);
            if (obstacle.isEmpty()) {
                unhinderedNs = System.nanoTime();
            } else if (System.nanoTime() - unhinderedNs > obstacle.get().delay().toNanos()) {
                throw obstacle.get().failure();
            }
            waiting.still(
                    copying ? "for replicas to get their data" : "for the cluster to be healthy");
            if (late) {
                throw new CliException(
                        ExitCode.FAILED,
                        "the cluster is not healthy after " + READY_TIMEOUT.toSeconds() + " s",
                        "all processes run",
                        clusterctl("check"));
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /// The nodes of an existing cluster serve while they warm up. No workflow has waited for them.
    private ClusterStatus awaitWarm(Connection connection, ClusterStatus ready) {
        if (warmUp.skip || coldNodes(ready) == 0) {
            return ready;
        }
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(Info.WARM_UP_SECONDS_MAX);
        var waiting = new WaitNotes(session::note);
        for (ClusterStatus status = ready;
                coldNodes(status) > 0 && System.nanoTime() - deadlineNs < 0; ) {
            waiting.still("for " + Words.count(coldNodes(status), "node") + " to warm up");
            LockSupport.parkNanos(WARM_POLL_NS);
            status =
                    connection.call(
                            c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()));
        }
        return awaitReady(connection);
    }

    private static long coldNodes(ClusterStatus status) {
        return status.getNodesList().stream().filter(Node::getWarmingUp).count();
    }

    private void report(
            ClusterDirectory directory,
            LocalState state,
            ClusterStatus status,
            Optional<String> console) {
        int port = state.nodePorts().getFirst();
        var text = new StringBuilder(StatusView.render(session.terminal(), status));
        text.append("\nConnect\n");
        var secrets = new ClusterSecrets(directory);
        if (secrets.exist()) {
            text.append("  export REDISCLI_AUTH=\"$(head -n 1 '")
                    .append(secrets.passwordFile())
                    .append("')\"\n");
        }
        if (status.hasEndpoints()) {
            text.append("  ")
                    .append(status.getEndpoints().getUrls(0))
                    .append("        any client; each of the URLs leads to the primary\n");
        }
        text.append("  redis-cli -c -p ").append(port).append('\n');
        text.append("  redis://127.0.0.1:")
                .append(port)
                .append("        RedisClusterClient.create(...) of Lettuce\n");
        text.append("  ")
                .append(session.terminal().remedies().sentence(clusterctl("status")))
                .append("        control plane at 127.0.0.1:")
                .append(state.controlPort())
                .append('\n');
        console.ifPresent(url ->
                text.append("  ")
                        .append(url)
                        .append("   web console")
                        .append(secrets.exist() ? "; the token is in " + secrets.tokenFile() : "")
                        .append('\n'));
        text.append("Data and logs in ").append(directory.path()).append('\n');
        var document = Document.of(status);
        var spec =
                new HashMap<>(
                        Map.of(
                                "directory", directory.path().toString(),
                                "controlPlane", "127.0.0.1:" + state.controlPort(),
                                "seed", "127.0.0.1:" + port));
        console.ifPresent(url -> spec.put("console", url));
        document.put("spec", spec);
        session.print(common.output, text.toString(), document);
    }
}
