// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps connections within the cluster of one id. Each new connection is checked, because a follower runs for months.
///
/// Nodes of Redis and of early releases have no id. They are accepted once another node has shown it.
///
/// Thread: any.
final class ExpectedCluster {
    private static final String LOST = "cluster_declared_lost:1";

    private volatile ClusterIdentity expected;
    private volatile boolean seen;
    private volatile @Nullable HostPort lastSeed;

    ExpectedCluster(String id) {
        this.expected = new ClusterIdentity(id, "");
    }

    String id() {
        return expected.id();
    }

    void replace(String id) {
        expected = new ClusterIdentity(id, "");
    }

    /// Throws unless the link may be used.
    ///
    /// @param connect opens a link that is not checked
    void check(
            HostPort address,
            Link link,
            List<HostPort> seeds,
            Parallel.Task<HostPort, Link> connect)
            throws IOException {
        if (!hasId(address, clusterInfo(link)) && !seen) {
            var _ = findNode(seeds, connect);
        }
    }

    /// {@return a node that describes the cluster} The one found last is asked on its shared connection.
    HostPort seed(Servers servers, Parallel.Task<HostPort, Link> connect) throws IOException {
        HostPort last = lastSeed;
        try {
            String info = last == null ? "" : servers.ask(last, ExpectedCluster::clusterInfo);
            if (last != null && hasId(last, info) && !info.contains(LOST)) {
                return last;
            }
        } catch (IOException _) {
            // The search reports it, unless another node answers.
        }
        HostPort found = findNode(servers.seeds(), connect);
        lastSeed = found;
        return found;
    }

    /// {@return a node with the id: a seed, or a member that a seed without an id lists} One that was declared lost comes last.
    private HostPort findNode(List<HostPort> seeds, Parallel.Task<HostPort, Link> connect)
            throws IOException {
        var nodes = new ArrayList<>(seeds);
        HostPort lost = null;
        IOException failure = null;
        for (int i = 0; i < nodes.size(); i++) {
            HostPort node = nodes.get(i);
            try (Link link = connect.run(node)) {
                String info = clusterInfo(link);
                if (hasId(node, info)) {
                    if (!info.contains(LOST)) {
                        return node;
                    }
                    lost = node;
                } else if (i < seeds.size() && !info.isEmpty()) {
                    nodes.addAll(
                            Servers.members(node, Servers.nodes(link)).stream()
                                    .filter(member -> !nodes.contains(member))
                                    .toList());
                }
            } catch (IOException e) {
                failure = failure == null || !BackupException.of(e).mayPass() ? e : failure;
            }
        }
        if (lost != null) {
            return lost;
        }
        throw failure != null ? failure : refusal(seeds.getFirst() + " has no cluster id");
    }

    /// {@return false if the node has none} Throws if it has another one.
    private boolean hasId(HostPort node, String info) throws BackupException {
        ClusterIdentity found = ClusterIdentity.of(Info.parse(info)).orElse(null);
        if (found == null) {
            return false;
        }
        if (!expected.isSameCluster(found)) {
            throw refusal(node + " belongs to another cluster, " + found.label());
        }
        seen = true;
        return true;
    }

    /// {@return empty for a single server}
    private static String clusterInfo(Link link) throws IOException {
        return link.info().number("cluster_enabled") == 0
                ? ""
                : link.call("CLUSTER", "INFO").toString();
    }

    /// Once the cluster was seen, such a node counts as a member that is down.
    private BackupException refusal(String what) {
        return new BackupException(
                seen ? BackupException.Kind.UNSETTLED : BackupException.Kind.PRECONDITION,
                "the context is for the cluster " + expected.label() + ", but " + what,
                "check the address; if the cluster was built again, repeat clusterctl context set with --replace");
    }
}
