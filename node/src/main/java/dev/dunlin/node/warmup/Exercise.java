// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.node.warmup.UsualRequests.Blocking;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Sends a typical client workload to a node. The JVM discards compiled code when it meets a case
/// that it has not seen, so the workload is varied: hits and misses, short and long keys, single
/// requests and pipelines, reads that block, two users, connections that open and close. Once the
/// node offers TLS, most new connections use it.
///
/// Thread: one owner.
final class Exercise implements AutoCloseable {
    private static final String USER = "application";
    private static final int CLIENTS = 12;
    private static final int ROUNDS_PER_CONNECTION = 8;
    private static final int ROUNDS_PER_PIPELINE = 4;

    /// The node saves after this round, and then whenever the number of rounds has doubled.
    private static final int FIRST_ROUND_WITH_SAVE = 8;

    /// The clients from this one on send the commands for strings, which are the most common.
    private static final int FIRST_WITH_STRINGS = 8;

    private final List<Pipeline> strings = singles(UsualRequests.STRINGS);
    private final List<Pipeline> others = singles(UsualRequests.OTHERS);
    private final List<Pipeline> blockingReads =
            singles(UsualRequests.BLOCKING.stream().map(Blocking::read).toList());
    private final List<Pipeline> wakingWrites =
            singles(UsualRequests.BLOCKING.stream().map(Blocking::write).toList());
    private final Pipeline deep =
            together(Collections.nCopies(9, String.join(";", UsualRequests.STRINGS)));
    private final Pipeline mixed = together(UsualRequests.OTHERS);

    /// Writes in the same batch are sure to meet the snapshot.
    private final Pipeline saving =
            together(
                    List.of(
                            "BGSAVE",
                            String.join(";", UsualRequests.STRINGS),
                            String.join(";", UsualRequests.OTHERS)));

    private final ScratchNode node;
    private final List<ScratchClient> clients = new ArrayList<>();
    private int rounds;
    private int sent;
    private int connections;

    Exercise(ScratchNode node) throws IOException {
        this.node = node;
        try (var client = node.connect()) {
            client.ask(UsualRequests.SET_UP.toArray(String[]::new));
            client.ask(
                    "ACL SETUSER " + USER + " on >" + node.password() + " " + UsualRequests.RIGHTS);
        }
    }

    private static List<Pipeline> singles(List<String> requests) {
        return requests.stream().map(request -> together(List.of(request))).toList();
    }

    private static Pipeline together(List<String> requests) {
        return new Pipeline(List.of(String.join(";", requests).split(";", -1)));
    }

    private void connect() throws IOException {
        connections++;
        // A node with TLS has plain connections too, such as those of its replicas.
        ScratchClient client =
                node.connect(connections % 2 == 0 ? USER : "default", connections % 5 != 0);
        clients.add(client);
        // After a failover, all clients connect at once.
        client.ask(
                connections % 3 == 0 ? "HELLO 3 SETNAME client#" : "HELLO 2",
                UsualRequests.LOAD_SCRIPT);
    }

    /// Lets each client send once, and waits for all replies.
    void round() throws IOException {
        while (clients.size() < CLIENTS) {
            connect();
        }
        rounds++;
        if (rounds % ROUNDS_PER_PIPELINE == 0) {
            clients.getFirst().send(deep);
        } else if (rounds % ROUNDS_PER_PIPELINE == 2) {
            clients.getFirst().send(mixed);
        }
        // Most turns of an application's node have one request, and the loop sleeps between them.
        boolean oneByOne = rounds % 2 == 1;
        for (int i = 0; i < CLIENTS; i++) {
            ScratchClient client = clients.get(i);
            client.send(
                    i < FIRST_WITH_STRINGS
                            ? others.get(sent++ % others.size())
                            : strings.get((rounds + i) % strings.size()));
            if (oneByOne) {
                client.awaitReplies();
            }
        }
        for (ScratchClient client : clients) {
            client.awaitReplies();
        }
        if (oneByOne) {
            block(rounds / 2 % blockingReads.size());
        }
        if (rounds >= FIRST_ROUND_WITH_SAVE && Integer.bitCount(rounds) == 1) {
            // It is refused while another snapshot is open.
            boolean _ = clients.getLast().succeeds(saving);
        }
        if (rounds % ROUNDS_PER_CONNECTION == 0) {
            clients.removeFirst().close();
        }
    }

    private void block(int kind) throws IOException {
        ScratchClient reader = clients.getFirst();
        ScratchClient writer = clients.getLast();
        reader.send(blockingReads.get(kind));
        writer.send(wakingWrites.get(kind));
        writer.awaitReplies();
        reader.awaitReplies();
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
