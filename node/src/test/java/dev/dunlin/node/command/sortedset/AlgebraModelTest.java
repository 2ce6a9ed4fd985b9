// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Unions, intersections and differences of hundreds of members, compared with maps. Random commands make smaller sets, which
/// need no index and little sorting.
class AlgebraModelTest {
    private final CommandHarness node = new CommandHarness(false);
    private final Client client = node.client();

    @AfterEach
    void close() {
        node.close();
    }

    private Reply call(String line) {
        return node.call(client, line.split(" ", -1));
    }

    /// Fills the sorted set `z` + `name` and the set `s` + `name` with the same members.
    private Map<String, Double> fill(String name, int members, boolean integers, Random random) {
        Map<String, Double> model = new HashMap<>();
        call("DEL z" + name + " s" + name);
        for (int i = 0; i < members; i++) {
            long n = random.nextInt(2 * members);
            String member = integers || n % 3 == 0 ? "" + (n - 9) * n * n * n * n : "m" + n;
            double score = random.nextBoolean() ? random.nextInt(-3, 4) : random.nextGaussian();
            model.put(member, score);
            call("ZADD z" + name + " " + score + " " + member);
            call("SADD s" + name + " " + member);
        }
        return model;
    }

    @Test
    void givenSetsOfAnyEncoding_whenCombined_thenTheResultIsThatOfTheModel() throws Exception {
        Seeds.forEach(
                24,
                random -> {
                    int size = List.of(10, 120, 120, 1500).get(random.nextInt(4));
                    boolean integers = random.nextInt(3) == 0;
                    Map<String, Double> left =
                            fill("a", random.nextInt(size / 2, size), integers, random);
                    Map<String, Double> right =
                            fill("b", random.nextInt(size / 2, size), integers, random);
                    var union = new HashMap<>(left);
                    right.forEach((member, score) -> union.merge(member, score, Double::sum));
                    var difference = new HashMap<>(left);
                    difference.keySet().removeAll(right.keySet());
                    var intersection = new HashMap<>(union);
                    intersection
                            .keySet()
                            .removeIf(it -> !left.containsKey(it) || !right.containsKey(it));

                    check("UNION", union);
                    check("DIFF", difference);
                    check("INTER", intersection);
                    int limit = random.nextInt(1, size / 2);
                    for (String count :
                            List.of(
                                    "ZINTERCARD 2 za zb",
                                    "ZINTERCARD 2 sa zb",
                                    "SINTERCARD 2 sa sb")) {
                        assertThat(call(count + " LIMIT " + limit).integer())
                                .isEqualTo(Math.min(limit, intersection.size()));
                    }
                });
    }

    private void check(String operation, Map<String, Double> model) {
        List<Map.Entry<String, Double>> expected = new ArrayList<>(model.entrySet());
        expected.sort(
                Map.Entry.<String, Double>comparingByValue().thenComparing(Map.Entry::getKey));
        call("Z" + operation + "STORE result 2 za zb");
        for (String command : List.of("Z" + operation + " 2 za zb", "ZRANGE result 0 -1")) {
            List<String> reply = call(command + " WITHSCORES").strings();
            assertThat(
                            Stream.iterate(0, i -> i < reply.size(), i -> i + 2)
                                    .map(i ->
                                            Map.entry(
                                                    reply.get(i), Double.valueOf(reply.get(i + 1))))
                                    .toList())
                    .as(command)
                    .isEqualTo(expected);
        }
        assertThat(call("ZCOUNT result (-1 0.5").integer())
                .isEqualTo(model.values().stream().filter(it -> it > -1 && it <= 0.5).count());
        call("S" + operation + "STORE result sa sb");
        for (String command : List.of("S" + operation + " sa sb", "SMEMBERS result")) {
            assertThat(call(command).strings().stream().sorted().toList())
                    .as(command)
                    .isEqualTo(model.keySet().stream().sorted().toList());
        }
    }
}
