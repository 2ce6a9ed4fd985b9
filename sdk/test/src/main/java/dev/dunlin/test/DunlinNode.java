// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.cluster.BusSettings;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.persistence.aof.SystemDisk;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.server.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One node of a [Dunlin]. It keeps its port and its files while it is stopped.
///
/// Thread: any; callers take turns, and ask the node's loop for its state.
public final class DunlinNode {
    private final Place place;
    private final List<String> directives;
    private final InstantSource clock;
    private @Nullable Node node;

    /// Completed when the node has got SHUTDOWN, or cannot go on.
    private CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private String password = "";
    private boolean closed;

    DunlinNode(Place place, List<String> directives, InstantSource clock) {
        this.place = place;
        this.directives = directives;
        this.clock = clock;
    }

    /// {@return the port for clients}
    public int port() {
        return place.port();
    }

    /// {@return `host:port`}
    public String address() {
        return ReservedPort.HOST + ":" + port();
    }

    /// {@return `redis://host:port`, with the password if the node was started with `requirepass`}
    public URI uri() {
        String encoded = URLEncoder.encode(password(), UTF_8).replace("+", "%20");
        return URI.create(
                "redis://" + (encoded.isEmpty() ? "" : "default:" + encoded + "@") + address());
    }

    /// {@return the directory of the node's files, such as dump.rdb}
    public Path directory() {
        return place.directory();
    }

    public synchronized boolean isRunning() {
        return node != null && !ended.isDone();
    }

    /// {@return whether the node runs and is not a replica}
    public synchronized boolean isPrimary() {
        return isRunning() && status().isPrimary();
    }

    /// Closes the node's connections and ends it, without saving and without handing over its slots. Does nothing if it is stopped.
    public synchronized void stop() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    /// Starts the node again, with the data that its files hold. Does nothing if it runs. [Dunlin#awaitReady] waits for the rest of a cluster.
    public synchronized void start() {
        if (closed) {
            throw new IllegalStateException(this + " has been closed; start a new Dunlin");
        }
        if (isRunning()) {
            return;
        }
        stop();
        Settings settings = NodeSettings.of(place, directives);
        password = settings.get(Directives.REQUIRE_PASS);
        var end = new CompletableFuture<Boolean>();
        Node started = open(settings, () -> end.complete(true));
        started.shutDown().thenAccept(end::complete);
        end.thenRun(() -> Thread.ofPlatform().name("shutdown-" + port()).start(started::close));
        node = started;
        ended = end;
        Waits.result(started.ready(), this + " cannot start");
    }

    private Node open(Settings settings, Runnable onBroken) {
        try {
            return Node.start(settings, onBroken, new SystemDisk(), clock);
        } catch (IOException e) {
            throw new UncheckedIOException(this + " cannot start: " + e.getMessage(), e);
        } catch (NodesConfException e) {
            throw new IllegalStateException(this + " cannot start: " + e.getMessage(), e);
        }
    }

    synchronized void close() {
        closed = true;
        stop();
    }

    synchronized String password() {
        return password;
    }

    NodeStatus status() {
        return ask(NodeStatus::of);
    }

    /// Runs a command whose reply is OK, as a client does.
    void run(String command) {
        ControlClient.run(port(), ask(own -> own.settings().get(Directives.REQUIRE_PASS)), command);
    }

    /// CLUSTER SLOTS leaves a replica out until its offset is known to be above 0, which takes an idle cluster ten seconds. To shorten that, a
    /// primary puts something into its log, and a replica tells all nodes of itself, as it does after a change of its settings.
    void advertiseReplicas() {
        ask(own -> {
            Replication replication = own.services().replication();
            ClusterMember member = Objects.requireNonNull(own.services().cluster());
            if (!replication.isReplica()) {
                replication.asPrimary().requestAcks();
                replication.endOfTurn();
            } else if (replication.asReplica().dataOffset() > 0) {
                own.reportToCluster();
                member.bus().statusChanged();
                member.bus()
                        .configure(
                                BusSettings.engine(
                                        own.settings(),
                                        place.busPort(),
                                        ReservedPort.HOST,
                                        member.view().me().endpoints().relayKey()));
            }
            return true;
        });
    }

    private synchronized <T> T ask(Function<Node, T> question) {
        Node running = node;
        if (running == null || ended.isDone()) {
            throw new IllegalStateException(this + " is stopped");
        }
        return Waits.result(
                CompletableFuture.supplyAsync(() -> question.apply(running), running::offer),
                this + " does not answer");
    }

    @Override
    public String toString() {
        return "node " + address();
    }
}
