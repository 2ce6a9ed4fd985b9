// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Repetition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/// Random set commands compared with a model of plain sets, on the allocator that detects damage and leaks. The limits of the
/// small encodings change in the meantime.
@ParameterizedClass
@CsvSource({"1, false", "2, false", "3, true", "4, true"})
class SetModelTest {
    private static final int COMMANDS = Repetition.of("model.operations", 1_500, 5_000);

    private final Map<String, Set<String>> model = new HashMap<>();

    private final Random random;
    @AutoClose private final CommandHarness harness;
    private final Client client;

    SetModelTest(long seed, boolean cluster) {
        random = new Random(seed);
        harness = new CommandHarness(cluster);
        client = harness.client();
    }

    @Test
    void givenRandomCommands_whenComparedWithSets_thenTheyAgreeAndNothingLeaks() {
        for (int i = 0; i < COMMANDS; i++) {
            step();
            if (i % 500 == 0) {
                compare();
            }
        }
        compare();
    }

    private Set<String> members(String key) {
        return model.getOrDefault(key, Set.of());
    }

    private void put(String key, Set<String> members) {
        if (members.isEmpty()) {
            model.remove(key);
        } else {
            model.put(key, members);
        }
    }

    private String member() {
        return switch (random.nextInt(4)) {
            case 0 -> "" + (random.nextInt(100) - 50);
            case 1 -> "" + random.nextLong(-100_000, 100_000);
            default -> "m".repeat(random.nextInt(30) == 0 ? 70 : 1) + random.nextInt(400);
        };
    }

    private List<String> anyMembers() {
        List<String> members = new ArrayList<>();
        boolean integers = random.nextInt(3) == 0;
        for (int i = 1 + random.nextInt(random.nextInt(8) == 0 ? 200 : 12); i > 0; i--) {
            members.add(integers ? "" + (random.nextInt(3000) - 1000) : member());
        }
        return members;
    }

    private void step() {
        // One tag, so that the keys of a command are in one slot.
        String tag = "{" + random.nextInt(2) + "}";
        String key = tag + random.nextInt(7);
        String other = tag + random.nextInt(7);
        String third = tag + random.nextInt(7);
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> {
                List<String> members = anyMembers();
                Set<String> now = new HashSet<>(members(key));
                int before = now.size();
                now.addAll(members);
                put(key, now);
                assertThat(call("SADD", key, members)).isEqualTo(now.size() - before);
            }
            case 4, 5 -> {
                List<String> members = anyMembers();
                Set<String> now = new HashSet<>(members(key));
                int before = now.size();
                now.removeAll(new HashSet<>(members));
                put(key, now);
                assertThat(call("SREM", key, members)).isEqualTo(before - now.size());
            }
            case 6 -> pop(key);
            case 7 -> move(key, other, member());
            case 8 -> {
                Set<String> result = new HashSet<>(members(other));
                result.retainAll(members(third));
                store("SINTERSTORE", result, key, other, third);
            }
            case 9 -> {
                Set<String> result = new HashSet<>(members(other));
                result.addAll(members(third));
                store("SUNIONSTORE", result, key, other, third);
            }
            case 10 -> {
                Set<String> result = new HashSet<>(members(other));
                result.removeAll(members(third));
                result.removeAll(members(key));
                store("SDIFFSTORE", result, key, other, third, key);
            }
            case 11 -> {
                harness.call(client, "DEL", key);
                model.remove(key);
            }
            case 12 -> {
                if (model.containsKey(key) && !key.equals(other)) {
                    harness.call(client, "COPY", key, other, "REPLACE");
                    put(other, new HashSet<>(members(key)));
                }
            }
            case 13 -> {
                if (model.containsKey(key)) {
                    String dump = harness.call(client, "DUMP", key).string();
                    assertThat(harness.call(client, "RESTORE", other, "0", dump, "REPLACE").text())
                            .isEqualTo("OK");
                    put(other, new HashSet<>(members(key)));
                }
            }
            case 14 -> {
                String limit =
                        List.of(
                                        "set-max-intset-entries",
                                        "set-max-listpack-entries",
                                        "set-max-listpack-value")
                                .get(random.nextInt(3));
                harness.call(client, "CONFIG", "SET", limit, "" + (1 << random.nextInt(9)));
            }
            default -> sample(key);
        }
    }

    private long call(String name, String key, List<String> members) {
        List<String> command = new ArrayList<>(List.of(name, key));
        command.addAll(members);
        return harness.call(client, command).integer();
    }

    private void store(String name, Set<String> result, String... keys) {
        List<String> command = new ArrayList<>(List.of(name));
        command.addAll(List.of(keys));
        List<String> query = new ArrayList<>(command.subList(2, command.size()));
        query.addFirst(name.replace("STORE", ""));
        List<String> replied = harness.call(client, query).strings();
        assertThat(replied).doesNotHaveDuplicates();
        assertThat(new HashSet<>(replied)).isEqualTo(result);
        if (name.equals("SINTERSTORE")) {
            long limited =
                    harness.call(client, "SINTERCARD", "2", keys[1], keys[2], "LIMIT", "5")
                            .integer();
            assertThat(limited).isEqualTo(Math.min(5, result.size()));
        }
        assertThat(harness.call(client, command).integer()).isEqualTo(result.size());
        put(keys[0], result);
    }

    private void pop(String key) {
        Set<String> now = new HashSet<>(members(key));
        if (random.nextInt(3) == 0) {
            Reply one = harness.call(client, "SPOP", key);
            assertThat(one.text().equals("nil") ? now.isEmpty() : now.remove(one.string()))
                    .isTrue();
        } else {
            int wanted = random.nextInt(now.size() + 3);
            List<String> popped = harness.call(client, "SPOP", key, "" + wanted).strings();
            assertThat(popped).doesNotHaveDuplicates().hasSize(Math.min(wanted, now.size()));
            assertThat(now.containsAll(popped)).isTrue();
            popped.forEach(now::remove);
        }
        put(key, now);
    }

    private void move(String key, String other, String member) {
        Set<String> from = new HashSet<>(members(key));
        boolean there = from.contains(member);
        assertThat(harness.call(client, "SMOVE", key, other, member).integer())
                .isEqualTo(there ? 1 : 0);
        if (there && !key.equals(other)) {
            from.remove(member);
            Set<String> to = new HashSet<>(members(other));
            to.add(member);
            put(key, from);
            put(other, to);
        }
    }

    private void sample(String key) {
        Set<String> now = members(key);
        int wanted = 1 + random.nextInt(now.size() + 3);
        List<String> some = harness.call(client, "SRANDMEMBER", key, "" + wanted).strings();
        assertThat(some).doesNotHaveDuplicates().hasSize(Math.min(wanted, now.size()));
        assertThat(now.containsAll(some)).isTrue();
        String member = member();
        assertThat(harness.call(client, "SISMEMBER", key, member).integer())
                .isEqualTo(now.contains(member) ? 1 : 0);
        assertThat(harness.call(client, "SCARD", key).integer()).isEqualTo(now.size());
    }

    private void compare() {
        assertThat(harness.call(client, "DBSIZE").integer()).isEqualTo(model.size());
        model.forEach((key, members) -> {
            List<String> replied = harness.call(client, "SMEMBERS", key).strings();
            assertThat(replied).doesNotHaveDuplicates();
            assertThat(new HashSet<>(replied)).isEqualTo(members);
            assertThat(scan(key)).isEqualTo(members);
        });
    }

    private Set<String> scan(String key) {
        Set<String> seen = new HashSet<>();
        String cursor = "0";
        do {
            String count = "" + (1 + random.nextInt(20));
            Reply reply = harness.call(client, "SSCAN", key, cursor, "COUNT", count);
            cursor = reply.elements().getFirst().string();
            seen.addAll(reply.elements().get(1).strings());
        } while (!cursor.equals("0"));
        return seen;
    }
}
