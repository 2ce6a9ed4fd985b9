// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testcontainers;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.DockerTarget;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.Link;
import dev.dunlin.chaos.cluster.Network;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.testcontainers.lifecycle.Startable;

/// A Dunlin cluster with one container for each node, which a test can kill, pause and partition.
///
/// Clients connect to the containers' own addresses, so Docker must run on the same Linux machine. Partitions need root.
/// The containers are removed by [#stop], or when the JVM ends in any way. Thread: any.
public final class DunlinCluster implements Startable {
    private final String image;
    private final ClusterSettings settings;
    private volatile @Nullable Cluster cluster;

    private DunlinCluster(String image, ClusterSettings settings) {
        this.image = image;
        this.settings = settings;
    }

    /// {@return a builder for three shards with one replica each}
    public static Builder builder() {
        return new Builder();
    }

    /// Starts the containers and returns when the cluster is healthy; does nothing if it runs.
    @Override
    public synchronized void start() {
        if (cluster == null) {
            var target = new DockerTarget(image);
            try {
                // The image has its own entry point, so the launcher's path is not used.
                cluster =
                        Cluster.form(
                                target, ServerUnderTest.dunlin(Path.of("dunlin-node")), settings);
            } catch (RuntimeException e) {
                target.close();
                throw e;
            }
        }
    }

    /// Removes the containers, their network and their data.
    @Override
    public synchronized void stop() {
        Cluster running = cluster;
        cluster = null;
        if (running != null) {
            running.target().close();
        }
    }

    /// {@return the addresses of all nodes as `host:port`}
    public List<String> seeds() {
        return nodes().stream().map(node -> node.host() + ":" + node.port()).toList();
    }

    /// {@return all nodes, running or not}
    public List<Node> nodes() {
        return running().nodes().stream().map(Node::new).toList();
    }

    /// {@return the newest primary of the key's slot, among the nodes that run}
    public Node primaryOf(String key) {
        return running()
                .ownerOf(HashSlot.of(key))
                .map(Node::new)
                .orElseThrow(() ->
                        new IllegalStateException(
                                "no running node is the primary of "
                                        + key
                                        + "; call awaitHealthy first"));
    }

    /// Drops all packets between these nodes and the others. Clients still reach every node.
    public Partition partition(Node... isolated) {
        return cut(List.of(isolated), List.of());
    }

    /// Drops all packets between these nodes and the others, and between these nodes and the test's clients.
    public Partition partitionFromClientsToo(Node... isolated) {
        return cut(List.of(isolated), List.of(Network.HOST));
    }

    /// Waits until the running nodes agree on a primary for every slot and their replication links are up. Heal partitions and
    /// resume nodes first. After `limit`, throws `IllegalStateException` with what is still wrong.
    public void awaitHealthy(Duration limit) {
        running()
                .awaitConverged(limit)
                .ifPresent(problem -> {
                    throw new IllegalStateException("not healthy after " + limit + ": " + problem);
                });
    }

    private Partition cut(List<Node> isolated, List<String> clients) {
        List<String> others = new ArrayList<>(clients);
        nodes().stream()
                .filter(node -> !isolated.contains(node))
                .forEach(node -> others.add(node.name()));
        Set<Link> links = new HashSet<>();
        for (Node node : isolated) {
            for (String other : others) {
                links.add(new Link(node.name(), other));
                links.add(new Link(other, node.name()));
            }
        }
        return running()
                        .target()
                        .network()
                        .apply(links, Network.Channel.ALL, new Network.Action.Drop(1))
                ::remove;
    }

    private Cluster running() {
        Cluster running = cluster;
        if (running == null) {
            throw new IllegalStateException("the cluster does not run; call start() first");
        }
        return running;
    }

    /// A partition that is in place. Partitions may overlap.
    public interface Partition extends AutoCloseable {
        /// Heals the partition; idempotent.
        @Override
        void close();
    }

    /// One node. It keeps its address and its files across restarts.
    public final class Node {
        private final ChaosNode node;

        private Node(ChaosNode node) {
            this.node = node;
        }

        /// {@return its name, such as `n1`}
        public String name() {
            return node.name();
        }

        /// {@return its IP address}
        public String host() {
            return node.address().getHostString();
        }

        /// {@return its client port}
        public int port() {
            return node.address().getPort();
        }

        /// {@return all its output so far}
        public String log() {
            return node.log();
        }

        /// Ends it with SIGKILL.
        public void kill() {
            node.kill();
        }

        /// Starts it after [#kill], and waits until it answers.
        public void start() {
            node.start();
            running().awaitServing(node);
        }

        /// Stops it with SIGSTOP; its connections stay open.
        public void pause() {
            node.pause();
        }

        /// Lets it continue after [#pause].
        public void resume() {
            node.resume();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Node that && node.equals(that.node);
        }

        @Override
        public int hashCode() {
            return node.hashCode();
        }

        @Override
        public String toString() {
            return name();
        }
    }

    /// The settings of a cluster.
    public static final class Builder {
        private final Map<String, String> directives = new LinkedHashMap<>();
        private String image = DockerTarget.defaultImage();
        private int shards = 3;
        private int replicas = 1;
        private Duration nodeTimeout = Duration.ofSeconds(2);

        private Builder() {}

        /// Sets the image, which the daemon must have already. The default is [DockerTarget#defaultImage].
        public Builder image(String name) {
            image = name;
            return this;
        }

        /// Sets the number of shards: from 3 to 20, or 1 with at least two replicas.
        public Builder shards(int count) {
            shards = count;
            return this;
        }

        /// Sets the number of replicas of each shard, from 0 to 5.
        public Builder replicas(int count) {
            replicas = count;
            return this;
        }

        /// Sets `cluster-node-timeout`; 2 s by default.
        public Builder nodeTimeout(Duration timeout) {
            nodeTimeout = timeout;
            return this;
        }

        /// Sets a directive of redis.conf on every node, such as `appendonly yes`. Passwords and TLS are not supported.
        public Builder directive(String name, String value) {
            directives.put(name, value);
            return this;
        }

        /// {@return the cluster, not yet started}
        public DunlinCluster build() {
            return new DunlinCluster(
                    image,
                    new ClusterSettings(
                            shards,
                            replicas,
                            nodeTimeout.toMillis(),
                            new LinkedHashMap<>(directives)));
        }
    }
}
