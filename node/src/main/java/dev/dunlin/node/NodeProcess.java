// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node;

import dev.dunlin.base.UserData;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.IgnoredDirectives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.heap.HeapTrim;
import dev.dunlin.node.process.Daemon;
import dev.dunlin.node.process.OomScore;
import dev.dunlin.node.process.PidFile;
import dev.dunlin.node.process.ProcessLog;
import dev.dunlin.node.process.ProcessSettings;
import dev.dunlin.node.process.Signals;
import dev.dunlin.node.process.Supervisor;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.warmup.Activity;
import dev.dunlin.node.warmup.ActivityRules;
import dev.dunlin.node.warmup.CompilerThreads;
import dev.dunlin.node.warmup.WarmUp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the nodes of a process from their start to their end, and connects them with what they share (see the package `process`).
///
/// Thread: the main thread, which waits for futures that other threads complete.
final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    private final Settings settings;
    private final List<Settings> ofNodes;
    private final Supervisor supervisor;
    private final WarmUp warmUp;
    private final OomScore oomScore;
    private final ProcessSettings shared;
    private final List<Follower> followers = new ArrayList<>();
    private final IgnoredDirectives ignored = new IgnoredDirectives();
    private final CompletableFuture<List<Node>> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> signalled = new CompletableFuture<>();

    /// Completed with the exit status.
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();

    NodeProcess(CommandLine line) throws ConfigException {
        settings = line.settings().copy();
        ofNodes = line.each();
        warmUp = new WarmUp(settings, System.getenv());
        supervisor = new Supervisor(settings);
        oomScore = new OomScore(settings, ofNodes.size());
        shared = new ProcessSettings(settings, this::obey);
    }

    /// {@return the exit status: 0 after a signal or SHUTDOWN, 1 when a node had to stop by itself}
    int run() throws IOException, NodesConfException {
        endOn("TERM", Directives.SHUTDOWN_ON_SIGTERM);
        endOn("INT", ProcessDirectives.SHUTDOWN_ON_SIGINT);
        Signals.handle("HUP", () -> LOG.debug("SIGHUP is ignored"));
        if (warmUp.comesFirst()) {
            warmUp.run(signalled::isDone, new RealNodes());
        }
        List<Node> nodes = new ArrayList<>();
        Optional<PidFile> pidFile = Optional.empty();
        try {
            for (Settings own : ofNodes) {
                nodes.add(start(own));
            }
            Node first = nodes.getFirst();
            first.offer(() -> trimHeap(first, new HeapTrim()));
            // Not earlier: a second start, which finds the port taken, must leave the file alone.
            pidFile =
                    PidFile.write(
                            settings.get(ProcessDirectives.PID_FILE),
                            Path.of(settings.get(Directives.DIR)));
            Daemon.detach();
            return serve(List.copyOf(nodes));
        } finally {
            nodes.forEach(Node::close);
            pidFile.ifPresent(PidFile::remove);
        }
    }

    private Node start(Settings own) throws IOException, NodesConfException {
        ignored.watch(own);
        ProcessSettings.Member member = shared.join(own);
        int port = NetworkDirectives.mainPort(own);
        Node node =
                Node.start(
                        own,
                        () -> {
                            LOG.error(
                                    "the node on port {} had to stop, so the process exits", port);
                            ended.complete(1);
                        });
        var follower = new Follower(node, member);
        followers.add(follower);
        node.addDuty("the process's settings", follower);
        return node;
    }

    /// On the thread of the warm-up, which runs before or after the start of all nodes.
    private final class RealNodes implements WarmUp.RealNodes {
        @Override
        public Activity activity() {
            Activity first = Activity.IDLE;
            for (Follower follower : followers) {
                Activity own = follower.activity;
                first = own.compareTo(first) < 0 ? own : first;
            }
            return first;
        }

        @Override
        public boolean anyLossless() {
            return followers.stream().anyMatch(follower -> follower.lossless);
        }
    }

    /// Connects a node to the process-wide state. On the node's loop.
    private final class Follower implements Runnable {
        private final Node node;
        private final ProcessSettings.Member member;
        private boolean primary = true;
        private final ActivityRules activityRules = new ActivityRules();
        private volatile Activity activity = Activity.LOADING;
        private volatile boolean lossless;

        Follower(Node node, ProcessSettings.Member member) {
            this.node = node;
            this.member = member;
        }

        @Override
        public void run() {
            member.catchUp();
            boolean primaryNow = !node.services().replication().isReplica();
            if (primaryNow != primary) {
                primary = primaryNow;
                oomScore.roleChanged(primary);
            }
            NodeServices services = node.services();
            KeyspaceStats stats = services.stats();
            lossless = services.inSync().isLossless();
            activity =
                    activityRules.tick(
                            services.isLoading(),
                            primary,
                            new ActivityRules.Counters(
                                    stats.keyspaceHits + stats.keyspaceMisses,
                                    node.changes(),
                                    stats.commandsProcessed));
        }
    }

    /// On the node's loop. A node inside a test does not do this, because it does not own the process.
    private static void trimHeap(Node node, HeapTrim trim) {
        trim.tick(node.services().steadyMs(), node.services().heap());
        node.services().after(1000, () -> trimHeap(node, trim));
    }

    /// On the loop of the node that got CONFIG SET.
    private void obey(Settings changed) {
        oomScore.change(changed);
        UserData.hide(changed.get(ProcessDirectives.HIDE_USER_DATA));
        ProcessLog.installed().ifPresent(log -> log.change(changed));
    }

    private int serve(List<Node> nodes) {
        started.complete(nodes);
        // SHUTDOWN ends one node; the process ends with the last one.
        all(nodes, node -> node.shutDown().thenRunAsync(node::close, NodeProcess::inNewThread))
                .thenRun(() -> ended.complete(0));
        signalled.thenRunAsync(() -> awaitDrained(nodes), NodeProcess::inNewThread);
        supervisor.loading();
        CompletableFuture<Boolean> ready =
                all(nodes, Node::ready).handle((_, failure) -> failure == null);
        CompletableFuture<Object> stopping = CompletableFuture.anyOf(signalled, ended);
        CompletableFuture<Void> warm = warmUpBeside(nodes, stopping);
        CompletableFuture.anyOf(ready, stopping).join();
        if (ready.getNow(false)) {
            supervisor.ready();
            CompilerThreads.giveWay();
            warm.join();
            CompilerThreads.keepTurnsShort(stopping::isDone);
        }
        stopping.join();
        supervisor.stopping();
        // The scratch node must not leave its files behind.
        warm.join();
        return ended.join();
    }

    /// {@return what completes when the warm-up is over}
    private CompletableFuture<Void> warmUpBeside(List<Node> nodes, CompletableFuture<?> stopping) {
        if (warmUp.comesFirst() || warmUp.isOff()) {
            return CompletableFuture.completedFuture(null);
        }
        reportWarmUp(nodes, true);
        return CompletableFuture.runAsync(
                        () -> warmUp.run(stopping::isDone, new RealNodes()),
                        Thread.ofPlatform().name("warm-up")::start)
                .whenComplete((_, _) -> reportWarmUp(nodes, false));
    }

    private static void reportWarmUp(List<Node> nodes, boolean running) {
        nodes.forEach(node -> node.offer(() -> node.services().observation().warmingUp(running)));
    }

    private void endOn(String signal, Setting<List<String>> options) {
        Signals.handle(
                signal,
                () -> {
                    LOG.info("received SIG{}", signal);
                    started.thenAccept(nodes -> nodes.forEach(node -> node.signal(options)));
                    signalled.complete(true);
                });
    }

    /// Ends the process even if the loop of a node has stalled. That node has not saved, which the
    /// exit status reports.
    private void awaitDrained(List<Node> nodes) {
        nodes.forEach(Node::awaitDrained);
        ended.complete(nodes.stream().allMatch(node -> node.shutDown().isDone()) ? 0 : 1);
    }

    private static CompletableFuture<Void> all(
            List<Node> nodes, Function<Node, CompletableFuture<?>> each) {
        return CompletableFuture.allOf(
                nodes.stream().map(each).toArray(CompletableFuture<?>[]::new));
    }

    private static void inNewThread(Runnable task) {
        Thread.ofPlatform().name("shutdown").start(task);
    }
}
