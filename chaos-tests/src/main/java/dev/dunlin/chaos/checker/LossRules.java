// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// What asynchronous replication may lose: the unreplicated suffix of a primary that was replaced, and nothing else.
public final class LossRules {
    private final History history;
    private final Journals journals;
    private final Terms terms;
    private final Map<Term, List<Operation>> lostByTerm = new LinkedHashMap<>();

    private record Term(String node, long endNs) {}

    private record Branch(Term term, String tag) {}

    public LossRules(History history, Journals journals, Terms terms) {
        this.history = history;
        this.journals = journals;
        this.terms = terms;
        journals.lost()
                .forEach(lost ->
                        lostByTerm.computeIfAbsent(termOf(lost), _ -> new ArrayList<>()).add(lost));
    }

    /// {@return operations that were lost by a node that was not replaced}
    public List<Violation> notReplaced() {
        return journals.lost().stream()
                .filter(lost -> terms.endNs(lost) == Operation.OPEN)
                .map(lost -> Violation.of(lost, "lost, but " + lost.node() + " was not replaced"))
                .toList();
    }

    /// {@return operations that were lost although WAIT had confirmed them on all replicas}
    public List<Violation> confirmedButLost() {
        Set<String> confirmed =
                history.operations().stream()
                        .filter(wait ->
                                wait.function().equals(Event.WAIT)
                                        && Event.CONFIRMED.equals(wait.result()))
                        .map(Operation::argument)
                        .collect(Collectors.toSet());
        // The cause may be a fault that came long after the operation.
        return journals.lost().stream()
                .filter(lost -> confirmed.contains(Long.toString(lost.index())))
                .map(lost ->
                        new Violation(
                                terms.endNs(lost),
                                lost.describe() + " (lost, but all replicas had confirmed it)"))
                .toList();
    }

    /// {@return operations that were kept although their node has lost an earlier one of the same term}
    ///
    /// A slot that migrates to another shard takes its data along, whatever the source's replicas have. Its operations are no holes.
    public List<Violation> holes() {
        Map<Term, Operation> firstLost = new HashMap<>();
        lostByTerm.forEach((term, lost) ->
                firstLost.put(
                        term,
                        Collections.min(lost, Comparator.comparingLong(Operation::completeNs))));
        List<Violation> holes = new ArrayList<>();
        for (List<Operation> journal : journals.byTag().values()) {
            boolean migrated = false;
            String nextNode = "";
            for (Operation kept : journal.reversed()) {
                if (!kept.node().equals(nextNode)) {
                    migrated =
                            !nextNode.isEmpty()
                                    && !terms.shardOf(nextNode).equals(terms.shardOf(kept.node()));
                    nextNode = kept.node();
                }
                Term term = termOf(kept);
                Operation lost = firstLost.get(term);
                if (!migrated
                        && lost != null
                        && lost.precedes(kept)
                        && kept.completeNs() < term.endNs) {
                    holes.add(
                            new Violation(
                                    term.endNs,
                                    lost.describe()
                                            + " (lost, but a later operation of "
                                            + kept.node()
                                            + " was kept)"));
                    firstLost.remove(term);
                }
            }
        }
        return holes;
    }

    /// {@return operations that a node answered while another node was the slot's primary}
    ///
    /// That other node has acknowledged a kept operation before, and another one afterwards in the same term.
    public List<Violation> servedByOldPrimary() {
        List<Violation> found = new ArrayList<>();
        List<Operation> suspects =
                history.operations().stream()
                        .filter(each ->
                                each.ok()
                                        && each.position() != Event.NO_ENTRY
                                        && !journals.isKept(each))
                        .toList();
        History.group(suspects, Operation::tag)
                .forEach((tag, ofTag) -> {
                    List<Operation> journal = journals.byTag().getOrDefault(tag, List.of());
                    // For each place in the journal: the earliest completion from there on, and the
                    // latest invocation up to there.
                    long[] completions =
                            journal.reversed().stream().mapToLong(Operation::completeNs).toArray();
                    Arrays.parallelPrefix(completions, Math::min);
                    long[] invocations = journal.stream().mapToLong(Operation::invokeNs).toArray();
                    Arrays.parallelPrefix(invocations, Math::max);
                    for (Operation suspect : ofTag) {
                        int before =
                                firstPlace(
                                                journal.size(),
                                                place ->
                                                        completions[journal.size() - 1 - place]
                                                                >= suspect.invokeNs())
                                        - 1;
                        int after =
                                firstPlace(
                                        journal.size(),
                                        place -> invocations[place] > suspect.completeNs());
                        if (before >= 0
                                && before < after
                                && after < journal.size()
                                && isOneOtherTerm(journal.subList(before, after + 1), suspect)) {
                            found.add(
                                    Violation.of(
                                            suspect,
                                            journal.get(before).node() + " had taken over"));
                        }
                    }
                });
        return found;
    }

    /// {@return the acknowledged writes that are lost}
    public List<Operation> lostWrites() {
        return journals.lost().stream().filter(lost -> lost.ok() && lost.write()).toList();
    }

    /// {@return the longest time between the first and the last lost write of one term, in milliseconds}
    public double longestWindowMs() {
        return lostByTerm.values().stream()
                .map(lost ->
                        lost.stream()
                                .filter(each -> each.ok() && each.write())
                                .mapToLong(Operation::completeNs)
                                .summaryStatistics())
                .mapToDouble(times ->
                        times.getCount() == 0 ? 0 : (times.getMax() - times.getMin()) / 1e6)
                .max()
                .orElse(0);
    }

    /// {@return the operations that the final data must be the result of}
    ///
    /// Refused operations, lost operations, and reads that may have seen lost data are left out.
    /// A write that may be the last one before the loss has an unknown outcome.
    public List<Operation> remaining() {
        Map<Branch, Operation> firstLost = new HashMap<>();
        journals.lost()
                .forEach(lost ->
                        firstLost.merge(
                                new Branch(termOf(lost), lost.tag()),
                                lost,
                                (one, other) -> one.position() <= other.position() ? one : other));
        List<Operation> remaining = new ArrayList<>();
        for (Operation each : history.operations()) {
            if (each.kind() == Event.Kind.FAIL || each.position() == Event.NO_ENTRY) {
                continue;
            }
            if (each.ok() && journals.isKept(each)) {
                remaining.add(each);
                continue;
            }
            Operation first = firstLost.get(new Branch(termOf(each), each.tag()));
            boolean gone =
                    first != null
                            && each.position() > first.position()
                            && first.precedes(each)
                            && !journals.isKept(each);
            if (each.write() && !gone) {
                remaining.add(each.unknown());
            }
        }
        return remaining;
    }

    private boolean isOneOtherTerm(List<Operation> kept, Operation suspect) {
        Term term = termOf(kept.getFirst());
        return !term.node.equals(suspect.node())
                && term.equals(termOf(kept.getLast()))
                && kept.stream().allMatch(each -> each.node().equals(term.node));
    }

    private Term termOf(Operation operation) {
        return new Term(operation.node(), terms.endNs(operation));
    }

    /// {@return the first place at which `holds` is true, given that it stays true from there on; `size` if there is none}
    private static int firstPlace(int size, IntPredicate holds) {
        int low = 0;
        for (int high = size; low < high; ) {
            int middle = (low + high) >>> 1;
            if (holds.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
