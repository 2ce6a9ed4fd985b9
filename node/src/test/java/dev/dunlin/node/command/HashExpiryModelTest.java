// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Repetition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/// Random commands on hashes whose fields expire, in virtual time, compared with a model of plain maps. They run on the
/// allocator that detects damage and leaks, while the limit of the small encoding changes. A second node that runs the log of
/// the first must have the same data.
@ParameterizedClass
@CsvSource({"1, false", "2, false", "3, true", "4, true"})
class HashExpiryModelTest {
    private static final int COMMANDS = Repetition.of("model.operations", 2_000, 6_000);

    /// @param untilMs when it expires, or 0
    private record Field(String value, long untilMs) {}

    private final Map<String, Map<String, Field>> model = new HashMap<>();

    private final Random random;
    @AutoClose private final CommandHarness harness;
    @AutoClose private final CommandHarness replica;
    private final Client client;
    private final Client primary;

    HashExpiryModelTest(long seed, boolean cluster) {
        random = new Random(seed);
        harness = new CommandHarness(cluster);
        replica = new CommandHarness(cluster);
        client = harness.client();
        primary = replica.client();
        replica.mayExpire = false;
        primary.fromPrimary(true);
    }

    @Test
    void givenRandomCommands_whenComparedWithMaps_thenTheyAgreeAndNothingLeaks() {
        for (int i = 0; i < COMMANDS; i++) {
            if (random.nextInt(8) == 0) {
                harness.nowMs += random.nextInt(40);
            }
            replica.nowMs = harness.nowMs;
            step();
            if (random.nextInt(20) == 0) {
                harness.runner.removals().expire(harness.nowMs, 1_000_000_000);
            }
            ship();
            if (i % 300 == 0) {
                compare();
                harness.runner.removals().expire(harness.nowMs, 1_000_000_000);
                ship();
                assertThat(replica.call(primary, "DEBUG", "DIGEST"))
                        .hasToString(harness.call(client, "DEBUG", "DIGEST").toString());
            }
        }
        compare();
    }

    /// Sends what was logged to the other node.
    private void ship() {
        harness.takeLog().stream()
                .filter(line -> line.startsWith("0: "))
                .forEach(line -> replica.call(primary, line.substring(3).split(" ", -1)));
    }

    private Map<String, Field> fields(String key, long nowMs) {
        Map<String, Field> fields = model.computeIfAbsent(key, _ -> new TreeMap<>());
        fields.values().removeIf(field -> field.untilMs != 0 && field.untilMs < nowMs);
        return fields;
    }

    private String field() {
        return switch (random.nextInt(3)) {
            case 0 -> "" + random.nextInt(40);
            case 1 -> "f".repeat(random.nextInt(40) == 0 ? 70 : 1) + random.nextInt(200);
            default -> "f" + random.nextInt(30);
        };
    }

    private void step() {
        String key = "{t}" + random.nextInt(6);
        String other = "{t}" + random.nextInt(6);
        long nowMs = harness.nowMs;
        Map<String, Field> fields = fields(key, nowMs);
        String field = field();
        Field old = fields.get(field);
        String value = random.nextBoolean() ? "" + random.nextInt(100_000) : "v" + field;
        long until = nowMs + 1 + random.nextInt(200);
        switch (random.nextInt(16)) {
            case 0, 1 -> {
                fields.put(field, new Field(value, 0));
                call("HSET", key, field, value);
            }
            case 2, 3, 4 -> {
                long reply = old == null ? -2 : 1;
                if (old != null) {
                    fields.put(field, new Field(old.value, until));
                }
                assertThat(
                                call("HPEXPIREAT", key, "" + until, "FIELDS", "1", field)
                                        .elements()
                                        .getFirst()
                                        .integer())
                        .isEqualTo(reply);
            }
            case 5, 6, 7 -> {
                var command = new ArrayList<>(List.of("HSETEX", key, "PXAT", "" + until, "FIELDS"));
                int count = 1 + random.nextInt(random.nextInt(10) == 0 ? 60 : 4);
                command.add("" + count);
                for (int i = 0; i < count; i++) {
                    String name = field();
                    command.addAll(List.of(name, value));
                    fields.put(name, new Field(value, until));
                }
                harness.call(client, command);
            }
            case 8 -> {
                fields.remove(field);
                assertThat(call("HDEL", key, field).integer()).isEqualTo(old == null ? 0 : 1);
            }
            case 9 -> {
                if (old != null) {
                    fields.put(field, new Field(old.value, 0));
                }
                call("HPERSIST", key, "FIELDS", "1", field);
            }
            case 10 -> {
                boolean number = old == null || old.value.matches("\\d+");
                Reply reply = call("HINCRBY", key, field, "3");
                assertThat(reply.isError()).isEqualTo(!number);
                if (number) {
                    String sum = old == null ? "3" : "" + (Long.parseLong(old.value) + 3);
                    fields.put(field, new Field(sum, old == null ? 0 : old.untilMs));
                }
            }
            case 11 -> {
                fields.put(field, new Field(value, old == null ? 0 : old.untilMs));
                call("HSETEX", key, "KEEPTTL", "FIELDS", "1", field, value);
            }
            case 12 -> {
                if (!fields.isEmpty() && !key.equals(other)) {
                    call("COPY", key, other, "REPLACE");
                    model.put(other, new TreeMap<>(fields));
                }
            }
            case 13 -> {
                if (!fields.isEmpty() && !key.equals(other)) {
                    call("RENAME", key, other);
                    model.put(other, fields);
                    model.remove(key);
                }
            }
            case 14 -> {
                if (random.nextInt(4) == 0) {
                    call("DEL", key);
                    model.remove(key);
                } else if (!fields.isEmpty() && !key.equals(other)) {
                    String dump = call("DUMP", key).string();
                    call("DEL", other);
                    ship();
                    call("RESTORE", other, "0", dump);
                    model.put(other, new TreeMap<>(fields));
                    endRestored(other);
                }
            }
            default ->
                    call(
                            "CONFIG",
                            "SET",
                            "hash-max-listpack-entries",
                            "" + (random.nextInt(3) * 20));
        }
    }

    /// Ends a RESTORE. It is not sent to the other node, because a binary payload does not fit into the lines of the
    /// log, so the key is deleted again.
    private void endRestored(String key) {
        compare(key);
        harness.log.clear();
        call("DEL", key);
        model.remove(key);
    }

    private Reply call(String... words) {
        return harness.call(client, words);
    }

    private void compare() {
        for (int i = 0; i < 6; i++) {
            compare("{t}" + i);
        }
    }

    private void compare(String key) {
        Map<String, Field> expected = fields(key, harness.nowMs);
        var found = new TreeMap<String, Field>();
        List<Reply> all = call("HGETALL", key).elements();
        for (int i = 0; i < all.size(); i += 2) {
            String name = all.get(i).string();
            long until =
                    call("HPEXPIRETIME", key, "FIELDS", "1", name).elements().getFirst().integer();
            found.put(name, new Field(all.get(i + 1).string(), Math.max(0, until)));
        }
        assertThat(found).isEqualTo(expected);
        assertThat(call("HRANDFIELD", key, "-3").elements())
                .allSatisfy(name -> assertThat(expected).containsKey(name.string()));
        int fields = call("HSCAN", key, "0", "COUNT", "100000").elements().get(1).elements().size();
        assertThat(fields / 2).isEqualTo(expected.size());
    }
}
