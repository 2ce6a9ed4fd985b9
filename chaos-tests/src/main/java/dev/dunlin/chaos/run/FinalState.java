// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.checker.Item;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.nemesis.SecondWrite;
import dev.dunlin.chaos.traffic.Answer;
import dev.dunlin.chaos.traffic.JudgedClient;
import dev.dunlin.chaos.traffic.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/// Reads and checks what the nodes hold when traffic has ended.
final class FinalState {
    private static final int PAGE_ENTRIES = 10_000;

    /// A replica may be a moment behind, and a migration may still be deleting keys.
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    private final RunContext run;
    private final Set<String> tags = new TreeSet<>();

    FinalState(RunContext run) {
        this.run = run;
        run.recorder().history().operations().stream()
                .filter(each -> each.position() != Event.NO_ENTRY)
                .forEach(each -> tags.add(each.tag()));
    }

    void readKeysOfFaults() {
        for (String key : run.nemesis().keys()) {
            try (var reader = new FinalReader(run, key.substring(0, key.indexOf('}') + 1))) {
                reader.send(SecondWrite.read(key));
            }
        }
    }

    /// Reads the journal of every slot that was used into the history.
    void readJournals() {
        for (String tag : tags) {
            String key = JudgedClient.journalOf(tag, run.recorder());
            try (var reader = new FinalReader(run, tag)) {
                for (int first = 0; ; first += PAGE_ENTRIES) {
                    var page =
                            new Request(
                                    "",
                                    Event.JOURNAL_READ,
                                    key,
                                    Integer.toString(first),
                                    List.of(
                                            Request.command(
                                                    "LRANGE",
                                                    key,
                                                    first,
                                                    first + PAGE_ENTRIES - 1)));
                    Answer answer = reader.send(page.withoutJournal());
                    if (!answer.isOk() && first > 0) {
                        throw new HarnessException("the rest of " + key + " cannot be read");
                    }
                    if (answer.value().orElse("").isEmpty()) {
                        break;
                    }
                }
            }
        }
    }

    List<Claim> judge() {
        return List.of(
                lasting(
                        "C21",
                        "in the end every replica has its primary's data",
                        this::replicaDifference),
                lasting(
                        "C14",
                        "in the end no slot is open, and no node has keys of another's slot",
                        this::strayKeys));
    }

    /// A full sync repairs a replica that has diverged, so only its log shows that it happened. No fault corrupts the replication stream.
    Claim noDivergence() {
        List<String> lines =
                run.cluster().target().nodes().stream()
                        .flatMap(node ->
                                node.log()
                                        .lines()
                                        .filter(line -> line.contains("replica diverged"))
                                        .limit(1)
                                        .map(line -> node.name() + ": " + line))
                        .toList();
        return Claim.safety(
                run.plan().server().kind(),
                "C21",
                "every replica can apply its primary's writes",
                lines.isEmpty(),
                lines.size() + " could not",
                lines);
    }

    /// {@return a claim that is broken by the problems that do not go away}
    private Claim lasting(String id, String promise, Function<NodeProbe, Optional<String>> check) {
        List<String> problems = new ArrayList<>();
        for (ChaosNode node : run.cluster().nodes()) {
            try (NodeProbe probe = run.cluster().probe(node, CATCH_UP)) {
                if (node.isRunning()
                        && !Cluster.await(CATCH_UP, () -> check.apply(probe).isEmpty())) {
                    check.apply(probe)
                            .ifPresent(problem -> problems.add(node.name() + " " + problem));
                }
            }
        }
        return Claim.safety(
                run.plan().server().kind(),
                id,
                promise,
                problems.isEmpty(),
                problems.isEmpty() ? "held" : problems.size() + " nodes differ",
                problems);
    }

    private Optional<String> replicaDifference(NodeProbe replica) {
        Optional<ChaosNode> primary =
                run.cluster()
                        .primaryOf(run.cluster().shardOf(replica.node()))
                        .filter(node -> !node.equals(replica.node()));
        if (primary.isEmpty()) {
            return Optional.empty();
        }
        try (NodeProbe probe = run.cluster().probe(primary.get(), CATCH_UP)) {
            if (run.plan().experiment().workloads().stream().anyMatch(Workload::hasBulkKeys)) {
                return keyDifference(replica, probe);
            }
            String expected = digest(probe);
            String actual = digest(replica);
            return expected.equals(actual)
                    ? Optional.empty()
                    : Optional.of(
                            "has " + actual + "; " + primary.get().name() + " has " + expected);
        }
    }

    /// DEBUG DIGEST of bulk keys would stop a node for longer than the node timeout. So they are only counted here.
    private static Optional<String> keyDifference(NodeProbe replica, NodeProbe primary) {
        Map<Item, String> expected = ContentReader.keys(primary);
        Map<Item, String> actual = ContentReader.keys(replica);
        return Stream.concat(expected.keySet().stream(), actual.keySet().stream())
                .filter(key -> !Objects.equals(expected.get(key), actual.get(key)))
                .map(Item::toString)
                .findFirst()
                .or(() ->
                        Optional.of("its number of keys")
                                .filter(_ -> !replica.ask("DBSIZE").equals(primary.ask("DBSIZE"))))
                .map(what -> "differs from " + primary.node().name() + " in " + what);
    }

    private static String digest(NodeProbe probe) {
        String digest =
                probe.ask("DEBUG", "DIGEST")
                        .orElseThrow(() ->
                                new HarnessException(
                                        probe.node().name() + " does not answer DEBUG DIGEST"));
        return probe.ask("DBSIZE").orElse("?") + " keys with digest " + digest;
    }

    private Optional<String> strayKeys(NodeProbe probe) {
        if (probe.ask("CLUSTER", "NODES").orElse("").contains("[")) {
            return Optional.of("has an open slot");
        }
        return probe.myself()
                .filter(NodeLine::isPrimary)
                .flatMap(myself ->
                        tags.stream()
                                .map(RunContext::slotOf)
                                .filter(slot ->
                                        !myself.owns(slot)
                                                && !probe.ask(
                                                                "CLUSTER",
                                                                "COUNTKEYSINSLOT",
                                                                Integer.toString(slot))
                                                        .orElse("0")
                                                        .equals("0"))
                                .map(slot -> "has keys of slot " + slot)
                                .findFirst());
    }
}
