// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.cluster.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the node that describes the cluster of [Servers], and keeps their connections within that cluster.
///
/// Thread: any.
public final class Discovery {
    private final List<HostPort> given;
    private final @Nullable ExpectedCluster expected;
    private volatile List<HostPort> knownNodes = List.of();

    /// @param clusterId empty for any cluster
    Discovery(List<String> seeds, String clusterId) throws BackupException {
        var parsed = new ArrayList<HostPort>();
        for (String text : seeds) {
            HostPort seed = HostPort.parse(text);
            if (seed == null) {
                throw new BackupException(
                        BackupException.Kind.USAGE,
                        "the address of a server must be HOST:PORT",
                        "write it like 127.0.0.1:6379");
            }
            parsed.add(seed);
        }
        given = List.copyOf(parsed);
        expected = clusterId.isEmpty() ? null : new ExpectedCluster(clusterId);
    }

    /// For the same servers with other connections.
    Discovery(Discovery other) {
        given = other.given;
        expected = other.expected;
    }

    /// {@return the addresses that the user has given}
    List<HostPort> given() {
        return given;
    }

    List<HostPort> seeds() {
        return Stream.concat(knownNodes.stream(), given.stream()).distinct().toList();
    }

    void knownNodes(List<HostPort> nodes) {
        knownNodes = nodes;
    }

    /// {@return empty for any cluster}
    String expectedId() {
        return expected == null ? "" : expected.id();
    }

    void expect(String clusterId) {
        Objects.requireNonNull(expected).replace(clusterId);
    }

    /// Throws unless a new link may be used.
    ///
    /// @param connect opens a link that is not checked
    void check(HostPort address, Link link, Parallel.Task<HostPort, Link> connect)
            throws IOException {
        if (expected != null) {
            expected.check(address, link, seeds(), connect);
        }
    }

    /// {@return a node that describes the cluster}
    ///
    /// @param connect opens a link that is not checked
    HostPort seed(Servers servers, Parallel.Task<HostPort, Link> connect) throws IOException {
        if (expected != null) {
            return expected.seed(servers, connect);
        }
        List<HostPort> all = seeds();
        for (HostPort seed : all.subList(0, all.size() - 1)) {
            try {
                // A node that was declared lost no longer describes its cluster.
                if (!servers.ask(seed, link -> link.attempt("CLUSTER", "INFO"))
                        .toString()
                        .contains("cluster_declared_lost:1")) {
                    return seed;
                }
            } catch (IOException _) {
                // If none answers, the caller gets the error of the last. One that hangs must not
                // delay each further call.
                knownNodes =
                        knownNodes.stream().sorted(Comparator.comparing(seed::equals)).toList();
            }
        }
        return all.getLast();
    }
}
