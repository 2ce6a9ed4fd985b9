// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.PatienceRules.Ticket;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Asks nodes, and waits only as long as [PatienceRules] say.
///
/// Thread: any.
final class PromptAsking implements Asking {
    private record Outcome<T>(HostPort node, @Nullable T answer, @Nullable NodeException failure) {
        T get() throws NodeException {
            if (failure != null) {
                throw failure;
            }
            return Objects.requireNonNull(answer);
        }

        T or(Function<NodeException, T> otherwise) {
            return failure == null ? Objects.requireNonNull(answer) : otherwise.apply(failure);
        }
    }

    private final Round round;
    private final PatienceRules rules = new PatienceRules();

    PromptAsking(Round round) {
        this.round = round;
    }

    @Override
    public <T> Map<HostPort, T> ask(
            Collection<HostPort> nodes,
            Question<T> question,
            Function<NodeException, T> otherwise) {
        long startMs = steadyMs();
        rules.forgetUnused(startMs);
        Map<HostPort, Outcome<T>> outcomes = askOnce(nodes, question);
        // The answers have aged while we waited for a silent node. Now it is known, and costs
        // little time.
        if (steadyMs() - startMs >= PatienceRules.USUAL_MS
                && outcomes.values().stream().anyMatch(outcome -> outcome.failure() != null)) {
            outcomes = askOnce(nodes, question);
        }
        var answers = new TreeMap<HostPort, T>();
        outcomes.forEach((node, outcome) -> answers.put(node, outcome.or(otherwise)));
        return answers;
    }

    @Override
    public <T> T ask(HostPort node, Question<T> question) throws NodeException {
        return Objects.requireNonNull(askOnce(List.of(node), question).get(node)).get();
    }

    private <T> Map<HostPort, Outcome<T>> askOnce(
            Collection<HostPort> nodes, Question<T> question) {
        var outcomes = new HashMap<HostPort, Outcome<T>>();
        var pending = new HashMap<HostPort, Ticket>();
        ExecutorService threads = round.threads().get();
        var arrivals = new ExecutorCompletionService<Outcome<T>>(threads);
        for (HostPort node : nodes) {
            Ticket ticket = rules.ask(node, steadyMs());
            if (ticket == null) {
                outcomes.put(node, new Outcome<>(node, null, rules.silence(node)));
            } else {
                pending.put(node, ticket);
                var _ = arrivals.submit(() -> put(question, node, ticket));
            }
        }
        // Closing would wait for the questions that are given up.
        threads.shutdown();
        while (!pending.isEmpty()) {
            Outcome<T> next = next(arrivals, pending.values());
            if (next == null) {
                break;
            }
            pending.remove(next.node());
            outcomes.put(next.node(), next);
        }
        pending.forEach((node, ticket) ->
                outcomes.put(node, new Outcome<>(node, null, rules.giveUp(ticket))));
        return outcomes;
    }

    private <T> Outcome<T> put(Question<T> question, HostPort node, Ticket ticket) {
        NodeException failure = null;
        try {
            return new Outcome<>(node, question.ask(node), null);
        } catch (NodeException e) {
            failure = e;
            return new Outcome<>(node, null, e);
        } finally {
            rules.ended(ticket, failure, steadyMs());
        }
    }

    /// {@return null if no further answer is worth waiting for}
    private <T> @Nullable T next(
            ExecutorCompletionService<T> arrivals, Collection<Ticket> pending) {
        try {
            Future<T> arrived = arrivals.poll();
            if (arrived == null) {
                long waitMs = pending.stream().mapToLong(rules::patienceMs).max().orElse(0);
                arrived = arrivals.poll(waitMs, TimeUnit.MILLISECONDS);
            }
            return arrived == null ? null : arrived.get();
        } catch (InterruptedException e) {
            throw Round.interrupted(e);
        } catch (ExecutionException e) {
            throw Round.failed(e);
        }
    }

    @Override
    public long unixMs() {
        return System.currentTimeMillis();
    }

    private static long steadyMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
