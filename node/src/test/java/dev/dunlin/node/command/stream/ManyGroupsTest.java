// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// ACKED and DELREF among more groups than the comparison with Redis creates, compared with a model that asks every group.
class ManyGroupsTest {
    private static final int GROUPS = 40;

    @Test
    void givenGroupsThatComeReadAndGo_whenEntriesAreDeletedByRule_thenTheModelAgrees() {
        Seeds.forEach(
                Repetition.of("model.seeds", 4, 200),
                random -> {
                    try (var model = new Model()) {
                        for (int i = 0; i < 2000; i++) {
                            model.step(random);
                        }
                    }
                });
    }

    private static final class Group {
        final TreeSet<Long> pending = new TreeSet<>();
        long lastId;
    }

    private static final class Model implements AutoCloseable {
        private final CommandHarness harness = new CommandHarness(false);
        private final Client client = harness.client();
        private final TreeSet<Long> entries = new TreeSet<>();
        private final Map<String, Group> groups = new HashMap<>();
        private long lastId;

        Model() {
            call("CONFIG SET stream-node-max-entries 4");
            add();
        }

        private Reply call(String line) {
            Reply reply = harness.call(client, line.split(" ", -1));
            assertThat(reply.type()).as(line).isNotEqualTo('-');
            return reply;
        }

        /// Both halves of an id vary.
        private static String id(long number) {
            return number / 3 + "-" + number % 3;
        }

        void step(Random random) {
            String name = "g" + random.nextInt(GROUPS);
            Group group = groups.get(name);
            long some = Math.max(1, lastId - random.nextInt(30));
            int choice = random.nextInt(100);
            if (group == null) {
                groups.computeIfAbsent(name, _ -> new Group()).lastId = lastId;
                call("XGROUP CREATE s " + name + " $");
            } else if (choice < 10) {
                add();
            } else if (choice < 20) {
                read(name, group);
            } else if (choice < 50) {
                group.lastId = choice < 22 ? some : lastId + 100;
                call("XGROUP SETID s " + name + " " + id(group.lastId));
            } else if (choice < 60) {
                group.pending.clear();
                call("XGROUP DELCONSUMER s " + name + " c");
            } else if (choice < 62) {
                groups.remove(name);
                call("XGROUP DESTROY s " + name);
            } else if (choice < 63) {
                call("COPY s t");
                call("RENAME t s");
            } else if (choice < 75 && entries.contains(some)) {
                group.pending.add(some);
                call("XCLAIM s " + name + " c 0 " + id(some) + " FORCE JUSTID");
            } else if (choice < 95) {
                String rule = random.nextInt(4) == 0 ? "DELREF" : "ACKED";
                assertThat(
                                call("XDELEX s " + rule + " IDS 1 " + id(some))
                                        .elements()
                                        .getFirst()
                                        .integer())
                        .isEqualTo(delete(some, rule));
            } else {
                trim(random.nextInt(10), random.nextInt(4) == 0 ? "DELREF" : "ACKED");
            }
            assertThat(call("XLEN s").integer()).isEqualTo(entries.size());
            if (group != null && groups.containsKey(name)) {
                assertThat(call("XPENDING s " + name).elements().getFirst().integer())
                        .isEqualTo(group.pending.size());
            }
        }

        private void add() {
            entries.add(++lastId);
            call("XADD s " + id(lastId) + " f v");
        }

        private void read(String name, Group group) {
            for (long entry : entries.tailSet(group.lastId, false)) {
                group.pending.add(entry);
                group.lastId = entry;
            }
            call("XREADGROUP GROUP " + name + " c STREAMS s >");
        }

        private void trim(int length, String rule) {
            for (long entry : new TreeSet<>(entries)) {
                if (entries.size() > length) {
                    delete(entry, rule);
                }
            }
            call("XTRIM s MAXLEN " + length + " " + rule);
        }

        private int delete(long entry, String rule) {
            if (rule.equals("DELREF")) {
                groups.values().forEach(group -> group.pending.remove(entry));
            } else if (groups.values().stream()
                    .anyMatch(group -> group.lastId < entry || group.pending.contains(entry))) {
                return StreamDeletions.REFERENCED;
            }
            return entries.remove(entry) ? StreamDeletions.DELETED : StreamDeletions.MISSING;
        }

        @Override
        public void close() {
            harness.close();
        }
    }
}
