// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// CLUSTERSCAN on two real nodes. The replies to compare with are those of Valkey 9.1.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterScanTest {
    /// These tags have the slots 0, 1, 2 and 3; slots from 8192 on belong to the second node.
    private static final String[] TAGS = {"06S", "Qi", "5L5", "4Iu"};

    private static final int KEYS_PER_SLOT = 60;

    private final List<Node> nodes = new ArrayList<>();
    private final List<RawConnection> clients = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        nodes.addAll(TestNodes.primaries(dir, new String[0], "0 8191", "8192 16383"));
        for (Node node : nodes) {
            clients.add(new RawConnection(node.port()));
            ids.add(clients.getLast().call("CLUSTER", "MYID").substring(1));
        }
    }

    @AfterAll
    void stop() {
        clients.forEach(RawConnection::close);
        nodes.forEach(Node::close);
    }

    @Test
    void givenCursors_whenScanned_thenRepliesAreThoseOfValkey() {
        RawConnection first = clients.get(0);
        RawConnection second = clients.get(1);
        clients.forEach(client -> client.call("FLUSHALL"));
        String moved = "-MOVED 13907 127.0.0.1:" + nodes.get(1).port();
        assertThat(first.call("CLUSTERSCAN", "0")).isEqualTo(moved);
        assertThat(second.call("CLUSTERSCAN", "0")).isEqualTo("[$0-{06S}-0 []]");
        assertThat(second.call("CLUSTERSCAN", "0", "SLOT", "3300")).isEqualTo("[$0-{b}-0 []]");
        assertThat(second.call("CLUSTERSCAN", "0", "MATCH", "{b}*")).isEqualTo("[$0-{b}-0 []]");
        assertThat(second.call("CLUSTERSCAN", "0", "MATCH", "{b}*", "SLOT", "5"))
                .isEqualTo("[$0 []]");
        assertThat(first.call("CLUSTERSCAN", "0-{06S}-0")).isEqualTo("[$0-{8YG}-0 []]");
        assertThat(first.call("CLUSTERSCAN", "0-{06S}-0", "SLOT", "0")).isEqualTo("[$0 []]");
        assertThat(first.call("CLUSTERSCAN", "0-{06S}-0", "SLOT", "1"))
                .isEqualTo("-ERR Cursor slot mismatch with SLOT argument");
        assertThat(first.call("CLUSTERSCAN", "0-{06S}-x")).isEqualTo("-ERR Invalid cursor");
        assertThat(first.call("CLUSTERSCAN", "0-{06S}-0", "TYPE", "no"))
                .isEqualTo("-ERR unknown type name 'no'");
    }

    @Test
    void givenSlotsThatMove_whenScanned_thenEveryKeyThatStaysIsReturned() {
        Set<String> keys = fill();
        Seeds.forEach(
                12,
                random -> {
                    var mover = new Mover(random);
                    Set<String> seen = new HashSet<>();
                    String cursor = "0";
                    int calls = 0;
                    do {
                        String reply = call("CLUSTERSCAN", cursor, "COUNT", "5");
                        String[] words = reply.replaceAll("[\\[\\]]", "").split(" ");
                        cursor = words[0].substring(1);
                        Arrays.stream(words)
                                .skip(1)
                                .filter(word -> !word.isEmpty())
                                .forEach(word -> seen.add(word.substring(1)));
                        mover.step();
                        assertThat(++calls).isLessThan(20_000);
                    } while (!cursor.equals("0"));
                    mover.finishAll();
                    assertThat(seen).containsAll(keys);
                });
    }

    private Set<String> fill() {
        Set<String> keys = new HashSet<>();
        for (String tag : TAGS) {
            for (int i = 0; i < KEYS_PER_SLOT; i++) {
                String key = "{" + tag + "}" + i;
                assertThat(call("SET", key, "v")).isEqualTo("+OK");
                keys.add(key);
            }
        }
        return keys;
    }

    /// Sends a command as a client of a cluster does: to the owner of its key, and then after MOVED and ASK.
    private String call(String... words) {
        int node = Slot.ofKey(words[1].getBytes(java.nio.charset.StandardCharsets.UTF_8)) >> 13;
        for (int tries = 0; tries < 5; tries++) {
            String reply = clients.get(node).call(words);
            if (!reply.startsWith("-")) {
                return reply;
            }
            assertThat(reply).matches("-(MOVED|ASK) .*");
            node = reply.endsWith(":" + nodes.get(0).port()) ? 0 : 1;
            if (reply.startsWith("-ASK")) {
                clients.get(node).call("ASKING");
                reply = clients.get(node).call(words);
                assertThat(reply).startsWith("[");
                return reply;
            }
        }
        throw new AssertionError("redirected in a circle");
    }

    /// Moves the filled slots between the two nodes, key by key, and sometimes changes its mind.
    private final class Mover {
        private final Random random;
        private final int[] owners = new int[TAGS.length];
        private final boolean[] open = new boolean[TAGS.length];

        Mover(Random random) {
            this.random = random;
        }

        void step() {
            int slot = random.nextInt(TAGS.length);
            if (!open[slot]) {
                if (random.nextInt(4) == 0) {
                    begin(slot);
                }
                return;
            }
            switch (random.nextInt(8)) {
                case 0 -> finish(slot);
                case 1 -> callOff(slot);
                default -> move(owners[slot], slot, 1 + random.nextInt(KEYS_PER_SLOT / 2));
            }
        }

        private void begin(int slot) {
            int from = owners[slot];
            ask(1 - from, "CLUSTER", "SETSLOT", "" + slot, "IMPORTING", ids.get(from));
            ask(from, "CLUSTER", "SETSLOT", "" + slot, "MIGRATING", ids.get(1 - from));
            open[slot] = true;
        }

        private void finish(int slot) {
            int from = owners[slot];
            move(from, slot, KEYS_PER_SLOT);
            ask(1 - from, "CLUSTER", "SETSLOT", "" + slot, "NODE", ids.get(1 - from));
            ask(from, "CLUSTER", "SETSLOT", "" + slot, "NODE", ids.get(1 - from));
            owners[slot] = 1 - from;
            open[slot] = false;
        }

        private void callOff(int slot) {
            int from = owners[slot];
            ask(from, "CLUSTER", "SETSLOT", "" + slot, "STABLE");
            move(1 - from, slot, KEYS_PER_SLOT);
            ask(1 - from, "CLUSTER", "SETSLOT", "" + slot, "STABLE");
            open[slot] = false;
        }

        private void move(int from, int slot, int count) {
            String found =
                    clients.get(from).call("CLUSTER", "GETKEYSINSLOT", "" + slot, "" + count);
            if (found.equals("[]")) {
                return;
            }
            List<String> words = new ArrayList<>();
            words.addAll(List.of("MIGRATE", "127.0.0.1", "" + nodes.get(1 - from).port(), ""));
            words.addAll(List.of("0", "5000", "KEYS"));
            for (String key : found.substring(1, found.length() - 1).split(" ", -1)) {
                words.add(key.substring(1));
            }
            ask(from, words.toArray(String[]::new));
        }

        void finishAll() {
            for (int slot = 0; slot < TAGS.length; slot++) {
                if (!open[slot] && owners[slot] == 1) {
                    begin(slot);
                }
                if (open[slot] && owners[slot] == 1) {
                    finish(slot);
                } else if (open[slot]) {
                    callOff(slot);
                }
            }
        }

        private void ask(int node, String... words) {
            assertThat(clients.get(node).call(words))
                    .as(List.of(words).toString())
                    .isEqualTo("+OK");
        }
    }
}
