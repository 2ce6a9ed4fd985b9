// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What every node of a cluster is started with.
///
/// @param primaries number of shards
/// @param replicas replicas of each primary
/// @param nodeTimeoutMs cluster-node-timeout in milliseconds
/// @param directives further redis.conf directives, in order; they win over the harness's own
/// @param options how the nodes are run
public record ClusterSettings(
        int primaries,
        int replicas,
        long nodeTimeoutMs,
        Map<String, String> directives,
        Options options) {
    private static final int PRIMARY_PORT_OFFSET = 12_000;

    /// How the nodes are run.
    ///
    /// @param clustered false for a single node without cluster mode
    /// @param diskBytes size of each node's private disk; 0 for none
    /// @param fakeClock whether the wall clock of a node can be changed
    /// @param launcher a program that starts the server, such as `env` or `prlimit`, with its arguments
    /// @param durability the mode of all shards
    /// @param minCopies how many nodes of a lossless shard must be in sync for a write
    /// @param tls whether all connections use TLS and log in as ACL users
    /// @param javaOptions options for the JVM of a Dunlin node, without spaces
    public record Options(
            boolean clustered,
            long diskBytes,
            boolean fakeClock,
            List<String> launcher,
            Durability durability,
            int minCopies,
            boolean tls,
            List<String> javaOptions) {}

    /// Checks the bounds: it takes three primaries, or one shard with three nodes, to agree on a failure.
    public ClusterSettings {
        boolean hasMajority = primaries >= 3 || (primaries == 1 && replicas >= 2);
        if ((options.clustered() && !hasMajority)
                || primaries > 20
                || replicas < 0
                || replicas > 5) {
            throw new IllegalArgumentException(
                    "unsupported topology: "
                            + primaries
                            + " primaries (3 to 20), "
                            + replicas
                            + " replicas (0 to 5); one primary needs at least 2 replicas");
        }
        if (nodeTimeoutMs < 200 || nodeTimeoutMs > 60_000) {
            throw new IllegalArgumentException(
                    "node timeout out of bounds (200 to 60000 ms): " + nodeTimeoutMs);
        }
    }

    /// A cluster without private disks and fake clocks.
    public ClusterSettings(
            int primaries, int replicas, long nodeTimeoutMs, Map<String, String> directives) {
        this(
                primaries,
                replicas,
                nodeTimeoutMs,
                directives,
                new Options(true, 0, false, List.of(), Durability.ASYNC, 1, false, List.of()));
    }

    /// {@return the settings of one node without cluster mode}
    public static ClusterSettings standalone(Map<String, String> directives) {
        return new ClusterSettings(
                1,
                0,
                1000,
                directives,
                new Options(false, 0, false, List.of(), Durability.ASYNC, 1, false, List.of()));
    }

    /// {@return a copy in which each node has a private disk of this size}
    public ClusterSettings withDisks(long bytes) {
        return with(draft -> draft.diskBytes = bytes);
    }

    /// {@return a copy in which each node has a wall clock of its own}
    public ClusterSettings withFakeClock() {
        return with(draft -> draft.fakeClock = true);
    }

    /// {@return a copy in which this program starts each server}
    public ClusterSettings withLauncher(List<String> launcher) {
        return with(draft -> draft.launcher = List.copyOf(launcher));
    }

    /// {@return a copy with this mode}
    public ClusterSettings withDurability(Durability mode) {
        return with(draft -> draft.durability = mode);
    }

    /// {@return a copy with this `min-copies` for lossless mode}
    public ClusterSettings withMinCopies(int copies) {
        return with(draft -> draft.minCopies = copies);
    }

    /// {@return a copy with or without TLS and ACL users}
    public ClusterSettings withTls(boolean tls) {
        return with(draft -> draft.tls = tls);
    }

    /// {@return a copy in which the JVM of each Dunlin node has these options}
    public ClusterSettings withJavaOptions(List<String> javaOptions) {
        return with(draft -> draft.javaOptions = List.copyOf(javaOptions));
    }

    /// {@return the options for a node's JVM: those of these settings, then those in the variable `DUNLIN_JAVA_OPTS`, which win}
    public List<String> allJavaOptions() {
        String inherited = System.getenv().getOrDefault("DUNLIN_JAVA_OPTS", "");
        return Stream.concat(options.javaOptions().stream(), Stream.of(inherited.split("\\s+", -1)))
                .filter(option -> !option.isEmpty())
                .toList();
    }

    /// {@return a copy that also has these directives, unless it sets them already}
    public ClusterSettings withDefaults(Map<String, String> defaults) {
        Map<String, String> all = new LinkedHashMap<>(directives);
        defaults.forEach(all::putIfAbsent);
        return new ClusterSettings(primaries, replicas, nodeTimeoutMs, all, options);
    }

    /// {@return whether a node keeps its data through a clean stop}
    public boolean hasAppendOnlyFile() {
        return "yes".equalsIgnoreCase(directives.get("appendonly"));
    }

    /// {@return whether a node keeps every write that it has acknowledged through a crash}
    public boolean syncsAlways() {
        return hasAppendOnlyFile() && "always".equalsIgnoreCase(directives.get("appendfsync"));
    }

    /// {@return whether the shards are in lossless mode}
    public boolean isLossless() {
        return options.durability() == Durability.LOSSLESS;
    }

    /// {@return whether this is a cluster with one shard, whose nodes all vote and have a primary port}
    public boolean isOneShard() {
        return options.clustered() && primaries == 1;
    }

    /// {@return the primary port of the node with this client port}
    public static int primaryPortOf(int port) {
        return port + PRIMARY_PORT_OFFSET;
    }

    /// {@return the number of nodes}
    public int nodes() {
        return primaries * (1 + replicas);
    }

    private ClusterSettings with(Consumer<Draft> change) {
        var draft = new Draft();
        change.accept(draft);
        return new ClusterSettings(primaries, replicas, nodeTimeoutMs, directives, draft.build());
    }

    /// A copy of the options that can be changed.
    private final class Draft {
        long diskBytes = options.diskBytes();
        boolean fakeClock = options.fakeClock();
        List<String> launcher = options.launcher();
        Durability durability = options.durability();
        int minCopies = options.minCopies();
        boolean tls = options.tls();
        List<String> javaOptions = options.javaOptions();

        Options build() {
            return new Options(
                    options.clustered(),
                    diskBytes,
                    fakeClock,
                    launcher,
                    durability,
                    minCopies,
                    tls,
                    javaOptions);
        }
    }
}
