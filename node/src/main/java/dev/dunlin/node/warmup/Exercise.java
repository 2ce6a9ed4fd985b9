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
    private static final String TEXT = "a-value-like-many-others,";

    private static final List<String> STRINGS =
            List.of(
                    "SET key:0000000##### xxx",
                    "GET key:0000000#####",
                    "SET k## " + TEXT.repeat(5),
                    "GET k##",
                    "SET session:of:a:user:with:a:long:name:### " + TEXT + " EX 1##",
                    "GET session:of:a:user:with:a:long:name:###",
                    "set k### 1#",
                    "INCR counter:###");

    private static final List<String> OTHERS =
            List.of(
                    "PING",
                    "DEL k##",
                    "EXISTS k##",
                    "EXPIRE counter:### 100",
                    "SET lock:## token NX PX 1#",
                    "MSET {m}### a {m}### b",
                    "MGET {m}### {m}###",
                    "HSET hash:## field# 1#",
                    "HGET hash:## field#",
                    "HGETALL hash:##",
                    "LPUSH list element#",
                    "RPUSH list element#",
                    "LPOP list",
                    "LRANGE list 0 3",
                    "SADD set member###",
                    "SISMEMBER set member###",
                    "ZADD sorted 1## member###",
                    "ZRANGE sorted 0 3",
                    "XADD stream MAXLEN ~ 500 * field value");

    private final List<Pipeline> singles =
            STRINGS.stream().map(command -> new Pipeline(List.of(command))).toList();
    private final Pipeline mixed = new Pipeline(OTHERS);
    private final Pipeline deep =
            new Pipeline(Collections.nCopies(9, STRINGS).stream().flatMap(List::stream).toList());
    private final ScratchNode node;
    private final List<ScratchClient> clients = new ArrayList<>();
    private int rounds;

    Exercise(ScratchNode node) {
        this.node = node;
    }

    /// Lets each client send once, and waits for all replies.
    void round() throws IOException {
        while (clients.size() < CLIENTS) {
            clients.add(node.connect());
        }
        rounds++;
        clients.getFirst().send(rounds % 4 == 0 ? deep : mixed);
        for (int i = 1; i < CLIENTS; i++) {
            clients.get(i).send(singles.get((rounds + i) % singles.size()));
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
