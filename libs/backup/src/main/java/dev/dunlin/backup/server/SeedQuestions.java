// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.discovery.PortRules;
import dev.dunlin.base.discovery.SearchRules;
import dev.dunlin.base.discovery.ServerView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Asks the nodes of one search, each once and on a connection of its own.
///
/// At first it waits only briefly for each, so that a node that hangs does not keep the search from the others. The questions stay open,
/// and after [#bePatient] it waits for their answers.
///
/// Thread: the caller's. If that is interrupted, no node answers any more.
final class SeedQuestions implements SearchRules.Network, AutoCloseable {
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(2);
    private static final Duration PEER_WAIT = Duration.ofSeconds(10);
    private static final int BRIEF_PEERS_MAX = 7;

    private final Parallel.Task<HostPort, Link> connect;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<HostPort, CompletableFuture<ServerView>> questions = new HashMap<>();
    private final Map<HostPort, IOException> failures = new LinkedHashMap<>();
    private final Map<HostPort, BackupException> obstacles = new ConcurrentHashMap<>();
    private final boolean onlyNodes;
    private final boolean nodesWereReached;
    private boolean patient;

    /// @param onlyNodes see [Discovery#askOnlyForNodes]
    /// @param nodesWereReached if so, no port may stand in for them, because they can come back
    SeedQuestions(
            Parallel.Task<HostPort, Link> connect, boolean onlyNodes, boolean nodesWereReached) {
        this.nodesWereReached = nodesWereReached;
        this.onlyNodes = onlyNodes;
        this.connect = connect;
    }

    void bePatient() {
        patient = true;
    }

    /// {@return why nodes have not answered [#ask], in the order of the questions}
    Map<HostPort, IOException> failures() {
        return failures;
    }

    @Override
    public Optional<ServerView> ask(HostPort address) {
        try {
            CompletableFuture<ServerView> question = question(address);
            return Optional.of(
                    patient
                            ? question.get()
                            : question.get(BRIEF_WAIT.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof IOException failure)) {
                throw new IllegalStateException("cannot ask " + address, e);
            }
            failures.put(address, failure);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException _) {
            // The patient search waits for it, if no other node is good enough.
        }
        return Optional.empty();
    }

    @Override
    public List<ServerView> askPeers(
            ServerView node, List<HostPort> peers, SearchRules.Enough enough) {
        int asked = patient ? peers.size() : Math.min(peers.size(), BRIEF_PEERS_MAX);
        var answers = new LinkedBlockingQueue<Optional<ServerView>>(asked);
        for (HostPort peer : peers.subList(0, asked)) {
            var _ =
                    question(peer)
                            .whenComplete((view, _) -> answers.add(Optional.ofNullable(view)));
        }
        long deadlineNs = System.nanoTime() + (patient ? PEER_WAIT : BRIEF_WAIT).toNanos();
        var views = new ArrayList<ServerView>();
        try {
            for (int left = asked; left > 0 && !enough.test(views, views.size() + left); left--) {
                var answer = answers.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (answer != null) {
                    answer.ifPresent(views::add);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return views;
    }

    private CompletableFuture<ServerView> question(HostPort address) {
        return questions.computeIfAbsent(
                address,
                _ -> {
                    var answer = new CompletableFuture<ServerView>();
                    threads.execute(() -> {
                        try (Link link = connect.run(address)) {
                            answer.complete(view(address, link));
                        } catch (IOException | RuntimeException | Error e) {
                            answer.completeExceptionally(e);
                        }
                    });
                    return answer;
                });
    }

    private ServerView view(HostPort address, Link link) throws IOException {
        Object info;
        if (!onlyNodes) {
            info = link.call("INFO");
        } else if (link.attempt("CLUSTER", "NODES") instanceof Link.Refusal refusal
                && refusal.text().startsWith("ERR")) {
            info = link.attempt("INFO");
        } else {
            return ofNode(link);
        }
        Map<String, String> fields = fields(info);
        if (PortRules.hidesCluster(fields)) {
            return behind(address, fields, link.wire().usesTls());
        }
        return onlyNodes || Info.number(fields, "cluster_enabled", 0) == 0
                ? new ServerView(address, List.of(), Map.of())
                : ofNode(link);
    }

    private ServerView ofNode(Link link) throws IOException {
        return new ServerView(
                link.address(), Servers.nodes(link), onlyNodes ? Map.of() : clusterInfo(link));
    }

    /// {@return the view at the client port or, if that is out of reach and `port` can stand in for it, one without nodes}
    private ServerView behind(HostPort port, Map<String, String> info, boolean tls)
            throws IOException {
        BackupException obstacle;
        switch (PortRules.follow(port, info, tls, this::info)) {
            case PortRules.Found(HostPort client) -> {
                try (Link link = connect.run(client)) {
                    return ofNode(link);
                } catch (BackupException e) {
                    obstacle = e;
                }
            }
            case PortRules.OutOfReach none ->
                    obstacle =
                            new BackupException(
                                    nodesWereReached
                                            ? BackupException.Kind.UNSETTLED
                                            : BackupException.Kind.PRECONDITION,
                                    port + ": " + none.text(),
                                    PortRules.ADVICE);
        }
        if (nodesWereReached || obstacle.mayPass() || !PortRules.showsWholeCluster(info)) {
            throw obstacle;
        }
        obstacles.put(port, obstacle);
        return new ServerView(port, List.of(), info);
    }

    private Map<String, String> info(HostPort address) {
        try (Link link = connect.run(address)) {
            return link.info().fields();
        } catch (IOException _) {
            // The caller reports the address as out of reach.
            return Map.of();
        }
    }

    /// {@return why the nodes behind this port cannot be used; null unless the port stands in for them}
    @Nullable BackupException obstacle(HostPort port) {
        return obstacles.get(port);
    }

    /// {@return nothing if the server refuses the command} A port that hides its cluster shows the identity in INFO instead.
    static Map<String, String> clusterInfo(Link link) throws IOException {
        Object reply = link.attempt("CLUSTER", "INFO");
        return fields(
                reply instanceof Link.Refusal(String why)
                                && (why.contains("cluster support disabled")
                                        || why.startsWith("NOPERM"))
                        ? link.attempt("INFO", "cluster")
                        : reply);
    }

    private static Map<String, String> fields(Object reply) {
        return reply instanceof Link.Refusal ? Map.of() : Info.parse(reply.toString());
    }

    /// It does not wait for the open questions, because the lookup of a host name cannot be interrupted.
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
