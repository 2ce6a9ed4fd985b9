// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The parts of a cluster that a seed draws.
///
/// @param minCopies `min-copies` in lossless mode; otherwise 1
/// @param preamble the value of `aof-use-rdb-preamble`
/// @param tls whether all connections use TLS and ACL users
/// @param transport the value of `io-transport`
/// @param preloadMib the data that each shard gets before the faults begin
record Setup(
        int shards,
        int replicas,
        int minCopies,
        String appendfsync,
        String preamble,
        boolean tls,
        String transport,
        NodeMemory memory,
        int preloadMib) {
    static final String APPENDFSYNC = "appendfsync";
    static final String PREAMBLE = "aof-use-rdb-preamble";
    static final String TRANSPORT = "io-transport";
    static final String ANY_TRANSPORT = "auto";

    /// The directives that are parts of a setup.
    static final Set<String> DIRECTIVES = Set.of(APPENDFSYNC, PREAMBLE, TRANSPORT);

    /// A setup with the node's default transport and memory, and no preloaded data.
    Setup(
            int shards,
            int replicas,
            int minCopies,
            String appendfsync,
            String preamble,
            boolean tls) {
        this(
                shards,
                replicas,
                minCopies,
                appendfsync,
                preamble,
                tls,
                ANY_TRANSPORT,
                NodeMemory.DEFAULT,
                0);
    }

    Setup with(String otherTransport, NodeMemory otherMemory, int otherPreloadMib) {
        return new Setup(
                shards,
                replicas,
                minCopies,
                appendfsync,
                preamble,
                tls,
                otherTransport,
                otherMemory,
                otherPreloadMib);
    }

    /// {@return the preloaded data of all shards}
    long preloadBytes() {
        return ((long) preloadMib << 20) * shards;
    }

    /// {@return `plain` with these parts}
    ClusterSettings applyTo(ClusterSettings plain) {
        Map<String, String> directives = new LinkedHashMap<>(plain.directives());
        directives.put(APPENDFSYNC, appendfsync);
        directives.put(PREAMBLE, preamble);
        directives.put(TRANSPORT, transport);
        // Redis and Valkey do not know the directive.
        directives.remove(TRANSPORT, ANY_TRANSPORT);
        var settings =
                new ClusterSettings(
                        shards, replicas, plain.nodeTimeoutMs(), directives, plain.options());
        return memory.applyTo(settings).withMinCopies(minCopies).withTls(tls);
    }

    /// {@return the options that fix every part}
    String options(Durability mode) {
        return " --shards %d --replicas %d%s --directive %s --directive %s %s --directive %s --memory %s --preload %d"
                .formatted(
                        shards,
                        replicas,
                        mode == Durability.LOSSLESS ? " --min-copies " + minCopies : "",
                        ServerOptions.quoted(APPENDFSYNC + "=" + appendfsync),
                        ServerOptions.quoted(PREAMBLE + "=" + preamble),
                        tls ? "--tls" : "--no-tls",
                        ServerOptions.quoted(TRANSPORT + "=" + transport),
                        memory.word(),
                        preloadMib);
    }

    String describe(Durability mode) {
        return "%s with %s%s, %s %s, %s %s, %s, %s %s, %s memory, %s"
                .formatted(
                        shards == 1 ? "1 shard" : shards + " shards",
                        replicas == 1 ? "1 replica" : replicas + " replicas",
                        mode == Durability.LOSSLESS ? ", min-copies " + minCopies : "",
                        APPENDFSYNC,
                        appendfsync,
                        PREAMBLE,
                        preamble,
                        tls ? "TLS and ACL users" : "no TLS",
                        TRANSPORT,
                        transport,
                        memory.word(),
                        preloadMib == 0
                                ? "no preload"
                                : preloadMib + " MiB preloaded in each shard");
    }
}
