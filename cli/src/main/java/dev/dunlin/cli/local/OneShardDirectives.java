// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The directives of a local cluster that starts with one shard.
///
/// They are stored with those of `up --set`. A stored port is that of the first node, and the other nodes have the ports that follow.
final class OneShardDirectives {
    private static final String STANDALONE_PORT = "standalone-port";
    private static final List<String> PORTS =
            List.of("primary-port", "replica-port", "sentinel-port", STANDALONE_PORT);
    private static final int PRIMARY_PORT_OFFSET = 1_000;
    private static final int SENTINEL_PORT_OFFSET = 2_000;
    private static final int REPLICA_PORT_OFFSET = 3_000;
    private static final int STANDALONE_PORT_OFFSET = 4_000;
    private static final int VOTERS_MIN = 3;

    private OneShardDirectives() {}

    static Map<String, String> initial(int portBase, int nodes) {
        var directives = new TreeMap<String, String>();
        directives.put("primary-port", Integer.toString(portBase + PRIMARY_PORT_OFFSET));
        directives.put("sentinel-port", Integer.toString(portBase + SENTINEL_PORT_OFFSET));
        directives.put("replica-port", Integer.toString(portBase + REPLICA_PORT_OFFSET));
        directives.put(STANDALONE_PORT, Integer.toString(portBase + STANDALONE_PORT_OFFSET));
        if (nodes >= VOTERS_MIN) {
            directives.put("cluster-voters", "all");
        }
        return directives;
    }

    /// {@return all stored directives, with the ports of the node at `port`}
    static Map<String, String> ofNode(LocalState state, int port) {
        var directives = new TreeMap<>(state.directives());
        // Without a Sentinel port, the stored number may not apply.
        directives.remove(STANDALONE_PORT);
        ports(state, port).forEach((name, own) -> directives.put(name, own.toString()));
        return directives;
    }

    /// {@return the further ports of the node at `port`, by directive}
    static Map<String, Integer> ports(LocalState state, int port) {
        var ports = new TreeMap<String, Integer>();
        for (String name : PORTS) {
            String first = state.directives().getOrDefault(name, "0");
            int own =
                    first.matches("\\d{1,5}")
                            ? Integer.parseInt(first) + port - state.portBase()
                            : -1;
            if (own < 0 || own > Ports.PORT_MAX) {
                throw CliException.usage(
                        name + " must be a port that leaves room for one port per node",
                        clusterctl("up --set", name + "=PORT"));
            }
            if (Integer.parseInt(first) != 0) {
                ports.put(name, own);
            }
        }
        // Unless the user has chosen it, the standalone port is only there for Sentinel clients.
        if (!ports.containsKey("sentinel-port")) {
            ports.remove(STANDALONE_PORT, port + STANDALONE_PORT_OFFSET);
        }
        return ports;
    }
}
