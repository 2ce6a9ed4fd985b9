// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import java.util.LinkedHashMap;
import java.util.Map;

/// The parts of a cluster that a seed draws.
///
/// @param minCopies `min-copies` in lossless mode; otherwise 1
/// @param preamble the value of `aof-use-rdb-preamble`
/// @param tls whether all connections use TLS and ACL users
record Setup(
        int shards, int replicas, int minCopies, String appendfsync, String preamble, boolean tls) {
    static final String APPENDFSYNC = "appendfsync";
    static final String PREAMBLE = "aof-use-rdb-preamble";

    /// {@return `plain` with these parts}
    ClusterSettings applyTo(ClusterSettings plain) {
        Map<String, String> directives = new LinkedHashMap<>(plain.directives());
        directives.put(APPENDFSYNC, appendfsync);
        directives.put(PREAMBLE, preamble);
        return new ClusterSettings(
                        shards, replicas, plain.nodeTimeoutMs(), directives, plain.options())
                .withMinCopies(minCopies)
                .withTls(tls);
    }

    /// {@return the options that fix every part}
    String options(Durability mode) {
        return " --shards %d --replicas %d%s --directive %s --directive %s %s"
                .formatted(
                        shards,
                        replicas,
                        mode == Durability.LOSSLESS ? " --min-copies " + minCopies : "",
                        ServerOptions.quoted(APPENDFSYNC + "=" + appendfsync),
                        ServerOptions.quoted(PREAMBLE + "=" + preamble),
                        tls ? "--tls" : "--no-tls");
    }

    String describe(Durability mode) {
        return "%s with %s%s, %s %s, %s %s, %s"
                .formatted(
                        shards == 1 ? "1 shard" : shards + " shards",
                        replicas == 1 ? "1 replica" : replicas + " replicas",
                        mode == Durability.LOSSLESS ? ", min-copies " + minCopies : "",
                        APPENDFSYNC,
                        appendfsync,
                        PREAMBLE,
                        preamble,
                        tls ? "TLS and ACL users" : "no TLS");
    }
}
