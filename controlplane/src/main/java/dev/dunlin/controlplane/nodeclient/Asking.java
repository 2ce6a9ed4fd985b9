// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;

/// How a [ClusterReader] puts a question to nodes, and how long it waits for them.
interface Asking {
    @FunctionalInterface
    interface Question<T> {
        T ask(HostPort node) throws NodeException;
    }

    /// {@return an answer for each node; for one that gives none, what `otherwise` makes of the reason}
    <T> Map<HostPort, T> ask(
            Collection<HostPort> nodes, Question<T> question, Function<NodeException, T> otherwise);

    /// {@return a node's answer} Throws if it gives none.
    <T> T ask(HostPort node, Question<T> question) throws NodeException;

    /// {@return when an answer that arrives now is received; 0 if that is not recorded}
    long unixMs();

    /// Waits for each node until its connection times out, as a decision must.
    record UntilTimeout(Round round) implements Asking {
        @Override
        public <T> Map<HostPort, T> ask(
                Collection<HostPort> nodes,
                Question<T> question,
                Function<NodeException, T> otherwise) {
            return round.ask(
                    nodes,
                    node -> {
                        try {
                            return question.ask(node);
                        } catch (NodeException e) {
                            return otherwise.apply(e);
                        }
                    });
        }

        @Override
        public <T> T ask(HostPort node, Question<T> question) throws NodeException {
            return question.ask(node);
        }

        @Override
        public long unixMs() {
            return 0;
        }
    }
}
