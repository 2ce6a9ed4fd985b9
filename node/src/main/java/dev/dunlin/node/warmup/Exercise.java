// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Sends a typical client workload to a node. The JVM discards compiled code when it meets a case
/// that it has not seen, so the workload is varied: hits and misses, short and long keys, single
/// requests and pipelines, connections that open and close.
///
/// Thread: one owner.
final class Exercise implements AutoCloseable {
    private static final int CLIENTS = 12;
    private static final int ROUNDS_PER_CONNECTION = 8;
    private static final int ROUNDS_PER_PIPELINE = 4;

    /// The clients from this one on send the commands for strings, which are the most common.
    private static final int FIRST_WITH_STRINGS = 8;

    private final List<Pipeline> strings = singles(UsualRequests.STRINGS);
    private final List<Pipeline> others = singles(UsualRequests.OTHERS);
    private final Pipeline deep =
            new Pipeline(
                    Collections.nCopies(9, UsualRequests.STRINGS).stream()
                            .flatMap(List::stream)
                            .toList());
    private final ScratchNode node;
    private final List<ScratchClient> clients = new ArrayList<>();
    private int rounds;
    private int sent;
    private int connections;

    Exercise(ScratchNode node) {
        this.node = node;
    }

    private static List<Pipeline> singles(List<String> requests) {
        return requests.stream()
                .map(request -> new Pipeline(List.of(request.split(";", -1))))
                .toList();
    }

    private ScratchClient connect() throws IOException {
        ScratchClient client = node.connect();
        if (connections++ == 0) {
            client.ask(UsualRequests.SET_UP);
        }
        // After a failover, all clients connect at once.
        client.ask(
                connections % 3 == 0 ? "HELLO 3 SETNAME client#" : "HELLO 2",
                UsualRequests.LOAD_SCRIPT);
        return client;
    }

    /// Lets each client send once, and waits for all replies.
    void round() throws IOException {
        while (clients.size() < CLIENTS) {
            clients.add(connect());
        }
        rounds++;
        if (rounds % ROUNDS_PER_PIPELINE == 0) {
            clients.getFirst().send(deep);
        }
        for (int i = 0; i < CLIENTS; i++) {
            clients.get(i)
                    .send(
                            i < FIRST_WITH_STRINGS
                                    ? others.get(sent++ % others.size())
                                    : strings.get((rounds + i) % strings.size()));
        }
        for (ScratchClient client : clients) {
            client.awaitReplies();
        }
        if (rounds % ROUNDS_PER_CONNECTION == 0) {
            clients.removeFirst().close();
        }
    }

    int rounds() {
        return rounds;
    }

    @Override
    public void close() throws IOException {
        for (ScratchClient client : clients) {
            client.close();
        }
    }
}
