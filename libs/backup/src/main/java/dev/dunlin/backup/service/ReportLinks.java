// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.service.ServiceReport;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Sends reports to all nodes of a cluster, so that they outlast any failover.
///
/// The connections stay open. So they can still report that a password or a certificate no longer works.
///
/// Thread: one at a time. Each node is asked by a thread of its own.
final class ReportLinks implements Closeable {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final int AT_ONCE = 64;

    /// What a node has answered.
    ///
    /// @param members the nodes that it lists
    /// @param failure null if it has taken the report
    private record Answer(List<HostPort> members, @Nullable IOException failure) {}

    private final Servers servers;
    private final Map<HostPort, Link> links = new ConcurrentHashMap<>();
    private List<HostPort> members = List.of();
    private String clusterId;

    ReportLinks(Servers cluster) {
        servers = cluster.impatient(SILENCE_MAX);
        clusterId = servers.expectedId();
    }

    /// Sends one report on connections of its own. {@return the same as [#send]}
    static Optional<IOException> sendOnce(Servers cluster, ServiceReport report) {
        try (var links = new ReportLinks(cluster)) {
            return links.send(report);
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    /// {@return why no node has taken the report, if none has} Redis and Valkey refuse it.
    Optional<IOException> send(ServiceReport report) throws IOException {
        String expected = servers.expectedId();
        if (!clusterId.equals(expected)) {
            clusterId = expected;
            links.keySet().forEach(this::disconnect);
            members = List.of();
        }
        List<Answer> answers = sendTo(members, report);
        if (listedIn(answers).isEmpty()) {
            try {
                HostPort member = servers.findMember();
                servers.requireNodes("a report goes to every node");
                answers = sendTo(List.of(member), report);
            } catch (BackupException e) {
                Parallel.giveWay();
                return Optional.of(e);
            }
            answers = listedIn(answers).isEmpty() ? answers : sendTo(members, report);
        }
        return answers.stream().anyMatch(answer -> answer.failure == null)
                ? Optional.empty()
                : Optional.ofNullable(answers.getFirst().failure);
    }

    private List<Answer> sendTo(List<HostPort> nodes, ServiceReport report) throws IOException {
        List<Answer> answers = Parallel.map(nodes, AT_ONCE, node -> ask(node, report));
        List<HostPort> listed = listedIn(answers);
        // While the whole cluster is down, its nodes stay known: the seeds may have been removed
        // long ago.
        members = listed.isEmpty() ? members : listed;
        nodes.stream().filter(node -> !listed.contains(node)).forEach(this::disconnect);
        return answers;
    }

    private static List<HostPort> listedIn(List<Answer> answers) {
        return answers.stream().flatMap(answer -> answer.members.stream()).distinct().toList();
    }

    private Answer ask(HostPort node, ServiceReport report) {
        try {
            Link old = links.get(node);
            Link link = old != null && old.isAlive() ? old : servers.connect(node);
            links.put(node, link);
            List<ClusterNode> listed = Servers.nodes(link);
            if (listed.stream().allMatch(each -> each.slots().isEmpty())) {
                throw Servers.unsettled(node + " is in no cluster with slots");
            }
            Object reply = link.attempt("REPLCONF", ServiceReport.OPTION, report.encode());
            return new Answer(
                    Servers.members(node, listed),
                    reply instanceof Link.Refusal refusal
                            ? link.error("the report", refusal)
                            : null);
        } catch (IOException e) {
            disconnect(node);
            return new Answer(List.of(), e);
        }
    }

    /// {@return why a node that answers on its old connection refuses a new one, if it does}
    Optional<BackupException> tryNewConnection() {
        return links.keySet().stream().findAny().flatMap(this::tryNewConnection);
    }

    private Optional<BackupException> tryNewConnection(HostPort node) {
        try (Link link = servers.connect(node)) {
            var _ = Servers.nodes(link);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(BackupException.of(e));
        }
    }

    private void disconnect(HostPort node) {
        Optional.ofNullable(links.remove(node)).ifPresent(Link::close);
    }

    @Override
    public void close() {
        links.values().forEach(Link::close);
        servers.close();
    }
}
