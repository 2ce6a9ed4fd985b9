// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.setaside;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks the seeds, the members of their cluster and its lost nodes for their copies. It works while the cluster is down, and changes nothing.
///
/// Thread: the caller's, which waits for the others.
public final class CopySearch {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final int NODES_AT_ONCE = 32;

    /// @param silent the members that do not answer, whose copies are unknown
    public record Result(List<ListedCopy> copies, List<String> silent) {}

    private record Outcome(
            HostPort address, @Nullable NodeAnswer answer, @Nullable BackupException failure) {}

    private final Servers servers;
    private final Map<HostPort, Outcome> asked = new LinkedHashMap<>();

    private CopySearch(Servers servers) {
        this.servers = servers;
    }

    public static Result run(Servers cluster) throws IOException {
        try (Servers impatient = cluster.impatient(SILENCE_MAX)) {
            return new CopySearch(impatient).run();
        }
    }

    /// Throws unless the node is a seed, a member or a lost node of the cluster. It connects to no other address.
    static void requireKnown(Servers cluster, HostPort node) throws IOException {
        try (Servers impatient = cluster.impatient(SILENCE_MAX)) {
            var search = new CopySearch(impatient);
            var _ = search.run();
            if (!search.asked.containsKey(node)) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "the cluster does not know "
                                + node
                                + ", so it does not get the login of the context",
                        Advice.of(
                                "check the address with ",
                                clusterctl("set-aside list"),
                                "; for any other node, give --seed and a login instead of the context"));
            }
        }
    }

    private Result run() throws IOException {
        ask(List.of(servers.findMember()));
        servers.requireNodes("any node may have set-aside copies");
        // A seed that has left the cluster may still have copies.
        ask(servers.seeds());
        if (answers().isEmpty()) {
            throw failureOfSeeds();
        }
        // A seed may be a lost node, whose members then know the present ones.
        for (int round = 0; round < 2; round++) {
            ask(answers().stream().flatMap(answer -> answer.members().stream()).toList());
        }
        Set<HostPort> members = new TreeSet<>();
        answers().stream()
                .filter(answer -> !answer.lost())
                .forEach(answer -> members.addAll(answer.members()));
        ask(answers().stream().flatMap(answer -> answer.lostNodes().stream()).toList());

        // A seed may be another name of a member.
        Map<String, NodeAnswer> byProcess = new HashMap<>();
        answers()
                .forEach(answer ->
                        byProcess.merge(
                                answer.info().text("run_id"),
                                answer,
                                (first, second) ->
                                        members.contains(second.address()) ? second : first));
        answers().forEach(answer -> members.remove(answer.address()));
        return new Result(
                byProcess.values().stream()
                        .sorted(Comparator.comparing(NodeAnswer::address))
                        .flatMap(answer -> answer.copies().stream())
                        .toList(),
                members.stream().map(HostPort::toString).toList());
    }

    /// A wrong password is more useful to report than a node that is down.
    private BackupException failureOfSeeds() {
        List<BackupException> failures =
                asked.values().stream()
                        .flatMap(outcome -> Stream.ofNullable(outcome.failure()))
                        .toList();
        return failures.stream()
                .filter(failure -> failure.kind() == BackupException.Kind.DENIED)
                .findFirst()
                .orElse(failures.getFirst());
    }

    private List<NodeAnswer> answers() {
        return asked.values().stream()
                .flatMap(outcome -> Stream.ofNullable(outcome.answer()))
                .toList();
    }

    private void ask(Collection<HostPort> nodes) throws IOException {
        List<HostPort> fresh =
                nodes.stream().distinct().filter(node -> !asked.containsKey(node)).toList();
        if (!fresh.isEmpty()) {
            Parallel.map(fresh, NODES_AT_ONCE, this::outcome)
                    .forEach(outcome -> asked.put(outcome.address(), outcome));
        }
    }

    private Outcome outcome(HostPort node) {
        try (Link link = servers.connect(node)) {
            return new Outcome(node, NodeAnswer.of(link), null);
        } catch (IOException e) {
            return new Outcome(node, null, BackupException.of(e));
        }
    }
}
