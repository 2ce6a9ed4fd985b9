// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// What needs an operator: two active clusters, shards that wait for a role, and the problems that followers have reported.
///
/// Thread: the caller's.
public final class PairWarnings {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    private PairWarnings() {}

    /// Asks the primaries of `status`. One that does not answer is a warning too.
    public static List<Advice> read(Servers cluster, PairStatus status) {
        List<Map<String, String>> infos = new ArrayList<>();
        List<Advice> unasked = new ArrayList<>();
        try (Servers servers = cluster.impatient(SILENCE_MAX)) {
            for (PairStatus.Shard shard : status.shards()) {
                try {
                    HostPort address = Objects.requireNonNull(HostPort.parse(shard.address()));
                    infos.add(servers.ask(address, Link::info).fields());
                } catch (IOException e) {
                    unasked.add(
                            Advice.of(
                                    "warnings may be missing, because "
                                            + shard.address()
                                            + " could not be asked: "
                                            + e.getMessage()));
                }
            }
        }
        return Stream.concat(of(infos).stream(), unasked.stream()).toList();
    }

    /// {@return whether the first seed that answers knows of no running follower} Followers report to every node.
    public static boolean lacksFollower(Servers cluster, List<String> seeds) throws IOException {
        IOException failure = new IOException("no address of a node is known");
        try (Servers servers = cluster.impatient(SILENCE_MAX)) {
            for (HostPort seed :
                    seeds.stream().map(HostPort::parse).filter(Objects::nonNull).toList()) {
                try {
                    return ServiceStatus.of(List.of(servers.ask(seed, Link::info).fields()))
                            .current(ServiceReport.Service.STANDBY)
                            .stream()
                            .noneMatch(report -> report.state().isRunning());
                } catch (IOException e) {
                    failure = e;
                }
            }
        }
        throw failure;
    }

    /// {@return a warning if both clusters of a pair are active}
    public static List<Advice> ofRoles(Pairing mine, Pairing theirs) {
        return mine.role() == Pairing.Role.ACTIVE
                        && theirs.role() == Pairing.Role.ACTIVE
                        && mine.id().equals(theirs.id())
                ? List.of(
                        Advice.of(
                                Problem.BOTH_ACTIVE + ". Next: ",
                                PairRules.bothActiveAdvice(mine, theirs)))
                : List.of();
    }

    static List<Advice> of(List<Map<String, String>> infos) {
        List<String> warnings = new ArrayList<>();
        if (infos.stream().anyMatch(FeedStatus::awaitsRole)) {
            warnings.add("shards of this cluster wait for a role, and refuse writes");
        }
        for (ServiceReport report :
                ServiceStatus.of(infos).current(ServiceReport.Service.STANDBY)) {
            for (Problem problem : report.problems()) {
                warnings.add(
                        "the follower "
                                + report.process()
                                + " reports: "
                                + problem.whatWithoutAdvice());
            }
        }
        return warnings.stream()
                .map(text -> Advice.of(text + "; see ", clusterctl("check")))
                .toList();
    }
}
