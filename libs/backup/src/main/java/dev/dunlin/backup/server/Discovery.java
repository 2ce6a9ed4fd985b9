// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.discovery.Candidate;
import dev.dunlin.base.discovery.KnownCluster;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.discovery.SearchRules;
import dev.dunlin.base.discovery.ServerView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the node that describes the cluster of [Servers] by the [SearchRules], and keeps their connections within that cluster.
///
/// Each new connection is checked, because a follower runs for months. Nodes of Redis and of early releases have no id. They are
/// accepted once another node has shown it.
///
/// Thread: any. Two threads may search at once.
public final class Discovery {
    private final List<HostPort> given;
    private volatile String expectedId;
    private volatile boolean onlyNodes;
    private volatile Leads leads = Leads.NONE;
    private volatile List<HostPort> knownNodes = List.of();

    /// The result of the last search that has found a present view.
    private volatile @Nullable Candidate last;

    /// Why the nodes cannot be used, if [#last] is only a port that stands in for them.
    private volatile @Nullable BackupException obstacle;

    /// The client ports to which seeds have led.
    private final Map<HostPort, HostPort> clientPorts = new ConcurrentHashMap<>();

    /// Whether a node has ever shown the expected id.
    private volatile boolean seen;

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
        expectedId = clusterId;
    }

    /// Sets where to look if no seed leads to the cluster. Call it before the first connection.
    public void use(Leads more) {
        leads = more;
    }

    /// For a user that may not run INFO or CLUSTER INFO. Unless a context demands the cluster's id, the nodes' ids then identify it.
    public void askOnlyForNodes() {
        onlyNodes = true;
    }

    private boolean asksOnlyForNodes() {
        return onlyNodes && expectedId.isEmpty();
    }

    /// {@return the addresses that the user has given}
    List<HostPort> given() {
        return given;
    }

    List<HostPort> seeds() {
        return joined(
                knownNodes,
                given.stream().map(seed -> clientPorts.getOrDefault(seed, seed)).toList());
    }

    /// {@return why the last search has found only a port that stands in for the nodes}
    Optional<BackupException> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    void knownNodes(List<HostPort> nodes) {
        knownNodes = nodes;
    }

    /// {@return empty for any cluster}
    String expectedId() {
        return expectedId;
    }

    void expect(String clusterId) {
        expectedId = clusterId;
    }

    /// Throws unless a new link may be used.
    ///
    /// @param connect opens a link that is not checked
    void check(HostPort address, Link link, Parallel.Task<HostPort, Link> connect)
            throws IOException {
        Candidate known = last;
        String wanted = expectedId.isEmpty() && known != null ? known.clusterId() : expectedId;
        if (wanted.isEmpty()) {
            return;
        }
        ClusterIdentity found = ClusterIdentity.of(SeedQuestions.clusterInfo(link)).orElse(null);
        if (found != null && !found.id().equals(wanted)) {
            throw ofAnotherCluster(address, found);
        }
        if (found != null) {
            seen = true;
        } else if (!seen) {
            var _ = search(connect);
        }
    }

    /// {@return a node that describes the cluster} The one found last is asked on its shared connection.
    ///
    /// @param connect opens a link that is not checked
    HostPort seed(Servers servers, Parallel.Task<HostPort, Link> connect) throws IOException {
        Candidate known = last;
        return known != null && isUnchanged(known, servers) ? known.address() : search(connect);
    }

    private boolean isUnchanged(Candidate known, Servers servers) {
        ServerView then = known.view();
        if (then.nodes().isEmpty()) {
            return given.size() == 1 || obstacle != null;
        }
        try {
            if (asksOnlyForNodes()) {
                return servers.ask(known.address(), Servers::nodes).size() == then.nodes().size();
            }
            Map<String, String> now = servers.ask(known.address(), SeedQuestions::clusterInfo);
            return (expectedId.isEmpty() || expectedId.equals(known.clusterId()))
                    && ClusterIdentity.of(now).equals(then.identity())
                    && !ServerView.isDeclaredLost(now)
                    && knownNodeCount(now) == knownNodeCount(then.clusterInfo());
        } catch (IOException _) {
            // The search reports it, unless another node answers.
            return false;
        }
    }

    private static long knownNodeCount(Map<String, String> clusterInfo) {
        return Info.number(clusterInfo, "cluster_known_nodes", 0);
    }

    /// {@return the same as [#seed], but it relies on no earlier answer}
    HostPort search(Parallel.Task<HostPort, Link> connect) throws IOException {
        String id = expectedId;
        KnownCluster known = known();
        boolean isFirst = last == null || !id.isEmpty();
        var recalled = new AtomicBoolean();
        try (var questions =
                new SeedQuestions(connect, asksOnlyForNodes(), !known.nodes().isEmpty())) {
            List<HostPort> seeds = joined(id.isEmpty() ? List.of() : known.addresses(), given);
            Supplier<KnownCluster> remembered =
                    () -> {
                        recalled.set(true);
                        return leads.recall();
                    };
            var rules = new SearchRules(questions);
            Optional<Candidate> found =
                    isFirst
                            ? rules.first(seeds, id, () -> KnownCluster.NONE)
                                    .filter(each ->
                                            id.isEmpty() ? each.endsSearch() : each.isCurrent())
                            : rules.again(known, seeds)
                                    .filter(each -> each.isCurrent() && known.includes(each));
            if (found.isEmpty()) {
                questions.bePatient();
                rules = new SearchRules(questions);
                found = isFirst ? rules.first(seeds, id, remembered) : rules.again(known, seeds);
            }
            if (isFirst && found.isPresent()) {
                found = Optional.of(rules.unlessOutdated(found.get(), seeds, remembered));
            }
            if (Thread.currentThread().isInterrupted()) {
                throw Parallel.interrupted();
            }
            if (found.isEmpty()) {
                throw failure(rules, questions.failures());
            }
            Candidate used = leads.conclude(rules, found.get(), given, recalled.get());
            seen |= used.identity() != null;
            last = used.isCurrent() ? used : last;
            obstacle = questions.obstacle(used.address());
            for (HostPort seed : given) {
                rules.answerOf(seed).ifPresent(view -> clientPorts.put(seed, view.address()));
            }
            return used.address();
        }
    }

    private KnownCluster known() {
        Candidate found = last;
        KnownCluster known = found == null ? KnownCluster.NONE : KnownCluster.of(found);
        return new KnownCluster(known.id(), known.nodes(), joined(knownNodes, known.addresses()));
    }

    /// What a seed has answered comes first, because the user has named it, and a failure that will not pass comes before one that may.
    private IOException failure(SearchRules rules, Map<HostPort, IOException> failures) {
        var reasons = new ArrayList<IOException>();
        for (HostPort seed : given) {
            Stream.ofNullable(failures.get(seed)).forEach(reasons::add);
            rules.answerOf(seed).stream()
                    .map(answer ->
                            answer.identity()
                                    .map(other -> ofAnotherCluster(seed, other))
                                    .orElseGet(() -> refusal(seed + " has no cluster id")))
                    .forEach(reasons::add);
        }
        failures.values().stream()
                .filter(each -> BackupException.of(each).kind() == BackupException.Kind.DENIED)
                .filter(_ -> !expectedId.isEmpty())
                .forEach(reasons::add);
        return reasons.stream()
                .filter(reason -> !BackupException.of(reason).mayPass())
                .findFirst()
                .orElse(reasons.getFirst());
    }

    private BackupException ofAnotherCluster(HostPort node, ClusterIdentity other) {
        String what = node + " belongs to another cluster, " + other.label();
        return expectedId.isEmpty() ? Servers.unsettled(what) : refusal(what);
    }

    /// Once the cluster was seen, such a node counts as a member that is down.
    private BackupException refusal(String what) {
        return new BackupException(
                seen ? BackupException.Kind.UNSETTLED : BackupException.Kind.PRECONDITION,
                "the context is for the cluster "
                        + new ClusterIdentity(expectedId, "").label()
                        + ", but "
                        + what,
                "check the address; if the cluster was built again, repeat "
                        + commandName("context set")
                        + " with --replace");
    }

    private static List<HostPort> joined(List<HostPort> first, List<HostPort> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
