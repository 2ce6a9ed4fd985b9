// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/// One round of questions: asks many nodes the same thing at once, each on its own thread.
///
/// @param threads provides the threads of one round
public record Round(Supplier<ExecutorService> threads) {
    /// {@return every node's answer, when all have arrived}
    public <T> Map<HostPort, T> ask(Collection<HostPort> nodes, Function<HostPort, T> question) {
        var answers = new TreeMap<HostPort, T>();
        try (ExecutorService asking = threads.get()) {
            var pending = new TreeMap<HostPort, Future<T>>();
            for (HostPort node : nodes) {
                pending.put(node, asking.submit(() -> question.apply(node)));
            }
            for (var answer : pending.entrySet()) {
                answers.put(answer.getKey(), answer.getValue().get());
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            throw failed(e);
        }
        return answers;
    }

    static IllegalStateException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted while asking the nodes", e);
    }

    static IllegalStateException failed(ExecutionException e) {
        if (e.getCause() instanceof Error error) {
            throw error;
        }
        return new IllegalStateException(e.getCause());
    }
}
