// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.node.command.session.Client;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The work of a command does not grow with a collection of which it needs only a little.
class GrowthTest {
    private static final int SIZE = 100;
    private static final int REPEATS = 20;

    /// These may build an index.
    private static final int FIRST_RUNS = 2;

    /// `#` stands for a number that rises.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    RPUSH k #                                     | SORT k BY nosort LIMIT 5 10
                    RPUSH k #                                     | SORT k BY nosort DESC LIMIT 5 10 STORE t
                    ZADD k # m#                                   | SORT k BY nosort DESC LIMIT 5 10 GET w*
                    ZADD k # m#                                   | ZDIFF 2 k k
                    SADD k m#                                     | SORT k BY nosort LIMIT 5 10
                    XGROUP CREATE k g# 99999999999999 MKSTREAM    | XADD k MAXLEN 1 ACKED * f v
                    XGROUP CREATE k g# 0 MKSTREAM                 | XADD k MAXLEN 1 DELREF * f v
                    XGROUP CREATE k g# 0 MKSTREAM                 | XADD k * f v; XREADGROUP GROUP g1 c STREAMS k >; XTRIM k MAXLEN 0 DELREF
                    XGROUP CREATE k g# 99999999999999 MKSTREAM    | XADD k # f v; XGROUP SETID k g1 0; XREADGROUP GROUP g1 c STREAMS k >; XACKDEL k g1 ACKED IDS 1 #
                    XADD k 0-# f v; XGROUP CREATE k g# 0; XREADGROUP GROUP g# c COUNT 1 STREAMS k > | XADD k # f v; XDELEX k DELREF IDS 1 #
                    XADD k # f v; XGROUP DESTROY k g; XGROUP CREATE k g 0 | XTRIM k MAXLEN 0 ACKED
                    CONFIG SET stream-node-max-entries 1; XADD k * f v    | MEMORY USAGE k
                    XGROUP CREATE k g# 0 MKSTREAM                         | MEMORY USAGE k
                    XADD k IDMP p# i * f v                                | MEMORY USAGE k
                    """)
    void givenTenTimesAsMuch_whenACommandNeedsLittleOfIt_thenItsWorkHardlyGrows(
            String fill, String commands) {
        assertThat(work(fill, commands, 10 * SIZE)).isLessThan(2 * work(fill, commands, SIZE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XAUTOCLAIM k g c 0 0 COUNT 100",
                "XREADGROUP GROUP g c COUNT 100 STREAMS k 0"
            })
    void givenPendingEntriesInOneNode_whenTheyAreReadInOrder_thenTheNodeIsNotSearchedForEach(
            String command) {
        assertThat(workInNodes(100, command)).isLessThan(workInNodes(10, command) * 5 / 4);
    }

    @Test
    void givenTenTimesAsManySmallSets_whenTheyAreSubtracted_thenTheLargeOneIsNotLookedUpInEach() {
        assertThat(workOfDifference(200)).isLessThan(2 * workOfDifference(20));
    }

    private static long workOfDifference(int others) {
        try (var node = new CountedWork()) {
            var keys = new StringBuilder(" k middle");
            for (int i = 0; i < 2000; i++) {
                node.call("ZADD k " + i + " m" + i + (i < 1000 ? "" : "; SADD middle m" + i));
            }
            for (int i = 0; i < others; i++) {
                node.call(i % 2 == 0 ? "SADD o" + i + " x m" + i : "ZADD o" + i + " 1 m" + i);
                keys.append(" o").append(i);
            }
            long work = node.of("ZDIFFSTORE t " + (others + 2) + keys);
            assertThat(node.call("ZCARD t").integer()).isEqualTo(1000 - others);
            assertThat(node.call("ZRANGE t 0 0 WITHSCORES").strings())
                    .containsExactly("m" + others, "" + others);
            return work;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "zset-max-listpack-entries, ZADD k # member-with-a-long-name-of-some-sixty-bytes-in-all-#",
        "hash-max-listpack-entries, HSET k field-with-a-long-name-of-some-sixty-bytes-in-all-# #"
    })
    void givenARaisedLimit_whenALongPackedValueIsRestored_thenItIsOnlyCopied(
            String limit, String fill) {
        try (var node = new CountedWork()) {
            node.call("CONFIG SET " + limit + " 100000");
            for (int i = 0; i < 1500; i++) {
                node.call(fill.replace("#", Integer.toString(i)));
            }
            String payload = node.call("DUMP k").string();
            long before = node.allocator.checkedBytes();

            node.harness.call(node.client, "RESTORE", "t", "0", payload);

            assertThat(node.allocator.checkedBytes() - before)
                    .isLessThan(10 * node.call("MEMORY USAGE k").integer());
            assertThat(node.call("DUMP t").string().equals(payload)).isTrue();
        }
    }

    @Test
    void givenManyConsumers_whenTheStreamIsMeasured_thenASampleGivesItsSize() {
        try (var node = new CountedWork()) {
            node.call("XGROUP CREATE k g 0 MKSTREAM");
            for (int i = 1000; i < 2000; i++) {
                node.call("XGROUP CREATECONSUMER k g c" + i);
            }

            assertThat(node.of("MEMORY USAGE k"))
                    .isLessThan(node.of("MEMORY USAGE k SAMPLES 0") / 10);
            assertThat(node.call("MEMORY USAGE k"))
                    .isEqualTo(node.call("MEMORY USAGE k SAMPLES 0"));
        }
    }

    private static long workInNodes(int entries, String command) {
        try (var node = new CountedWork()) {
            node.call("CONFIG SET stream-node-max-entries " + entries);
            for (int i = 1; i <= 200; i++) {
                node.call("XADD k " + i + " f v");
            }
            node.call("XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k >");
            return node.of(command);
        }
    }

    /// The last two pass the filter, so that the matcher must stop too.
    @ParameterizedTest
    @ValueSource(strings = {"^b", "^[a-c]+z", "^b|^c", "(^ab$)", "^a{2}", "^ax{0}\\b"})
    void givenALongElement_whenAnAnchoredExpressionFailsEarly_thenTheRestIsNotRead(String regex) {
        try (var node = new CountedWork()) {
            node.call("ARINSERT k a" + "x".repeat(20_000));

            assertThat(node.of("ARGREP k - + RE " + regex)).isLessThan(2000);
        }
    }

    /// A search from a random slot would pass all slots of other nodes, and nearly always end at the same key.
    @Test
    void givenANodeWithFewOfTheSlots_whenKeysAreDrawn_thenTheOtherSlotsAreNotSearched() {
        try (var harness = new CommandHarness(true)) {
            Client client = harness.client();
            for (int i = 0; i < 20_000; i++) {
                if (Slot.ofKey(("k" + i).getBytes(UTF_8)) < 200) {
                    harness.call(client, "SET", "k" + i, "v");
                }
            }
            Set<Reply> drawn = new HashSet<>();
            for (int i = 0; i < 200; i++) {
                drawn.add(harness.call(client, "RANDOMKEY"));
            }

            assertThat(drawn).hasSizeGreaterThan(50);
        }
    }

    private static long work(String fill, String commands, int size) {
        try (var node = new CountedWork()) {
            for (int i = 1; i <= size; i++) {
                node.call(fill.replace("#", "" + i));
            }
            long work = 0;
            for (int i = 1; i <= FIRST_RUNS + REPEATS; i++) {
                long once = node.of(commands.replace("#", "" + i));
                work += i > FIRST_RUNS ? once : 0;
            }
            return work;
        }
    }
}
