// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// A node of ours and a real server, with a client each. Either can become the other's replica. [#close] ends both.
final class NodeAndRedis implements AutoCloseable {
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final String[] DIRECTIVES = {
        "--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "0"
    };

    final RespConnection ours;
    final RespConnection theirs;

    private final Node node;
    private final RedisServer redis;

    private NodeAndRedis(Node node, RedisServer redis) throws IOException {
        this.node = node;
        this.redis = redis;
        this.ours = new RespConnection(node.port());
        this.theirs = new RespConnection(redis.port());
    }

    static NodeAndRedis start(Path folder) throws Exception {
        return beside(Judge.startOldest(folder, DIRECTIVES), folder);
    }

    /// Starts a node beside Redis 8.8, or beside the server that `-Ddifferential.server` names.
    static NodeAndRedis startNewest(Path folder) throws Exception {
        return beside(Judge.startNewest(folder, DIRECTIVES), folder);
    }

    private static NodeAndRedis beside(RedisServer redis, Path folder) throws Exception {
        return new NodeAndRedis(
                TestNodes.start(
                        folder,
                        "io-transport nio",
                        "enable-debug-command yes",
                        "repl-diskless-sync-delay 0"),
                redis);
    }

    /// {@return the client of the other server}
    RespConnection other(RespConnection client) {
        return client == ours ? theirs : ours;
    }

    /// {@return another client of the same server, for the caller to close}
    RespConnection another(RespConnection client) throws IOException {
        return new RespConnection(client == ours ? node.port() : redis.port());
    }

    /// Makes the other server a replica of this client's server.
    void replicate(RespConnection primary) throws IOException {
        int port = primary == ours ? node.port() : redis.port();
        other(primary).call("REPLICAOF", "127.0.0.1", "" + port);
    }

    /// Waits until both hold the same.
    void awaitSameData(RespConnection primary, long seed) throws IOException {
        long deadlineNs = System.nanoTime() + DEADLINE_NS;
        String expected;
        String actual;
        do {
            expected = primary.call("DEBUG", "DIGEST").text();
            actual = other(primary).call("DEBUG", "DIGEST").text();
        } while (!actual.equals(expected) && System.nanoTime() < deadlineNs);
        if (!actual.equals(expected)) {
            // Leave out equal keys, so that the failure shows only the differences.
            Map<String, String> ofReplica = values(other(primary));
            Map<String, String> ofPrimary = values(primary);
            Set<Map.Entry<String, String>> equal = new HashSet<>(ofReplica.entrySet());
            equal.retainAll(ofPrimary.entrySet());
            ofReplica.entrySet().removeAll(equal);
            ofPrimary.entrySet().removeAll(equal);
            assertThat(ofReplica).as("-Dseed=%d", seed).isEqualTo(ofPrimary);
        }
        assertThat(actual).as("-Dseed=%d", seed).isEqualTo(expected);
    }

    /// {@return a description of the value of each key of the first database}
    private static Map<String, String> values(RespConnection client) throws IOException {
        var values = new TreeMap<String, String>();
        for (Reply key : client.call("KEYS", "*").elements()) {
            String name = key.string();
            String type = client.call("TYPE", name).text();
            values.put(
                    name,
                    client.call("DEBUG", "DIGEST-VALUE", name)
                            + " "
                            + client.call(DifferentialRun.content(type, name)));
        }
        return values;
    }

    @Override
    public void close() throws IOException {
        ours.close();
        theirs.close();
        node.close();
        redis.close();
    }
}
