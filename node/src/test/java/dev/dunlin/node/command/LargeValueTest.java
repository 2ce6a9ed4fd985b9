// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.store.keyspace.Defragmenter;
import dev.dunlin.store.keyspace.ValueParts;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.SlabAllocator;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A large value is seldom copied when it grows, gets a TTL or is renamed, and that costs little memory.
class LargeValueTest {
    private static final int PAGE_BYTES = 4096;

    /// Two values grow in turn, so that one is in the way of the other.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "APPEND %s %4$s",
                "SETRANGE %s %d x",
                "SETBIT %s %3$d 1",
                "BITFIELD %s SET u8 %3$d 1"
            })
    void givenTwoStrings_whenTheyGrowInSteps_thenEachByteIsCopiedAFewTimes(String form) {
        try (var node = new CountedWork()) {
            String step = "x".repeat(2000);
            long bytes = 2_000_000;
            long work = 0;
            for (long at = 0; at < bytes; at += step.length()) {
                work += node.of(form.formatted("a", at, 8 * at, step));
                work += node.of(form.formatted("b", at, 8 * at, step));
            }

            assertThat(work).isLessThan(2 * 16 * bytes);
            assertThat(node.call("MEMORY USAGE a").integer()).isLessThan(bytes * 13 / 10);
        }
    }

    @Test
    void givenAFullRegion_whenARestoredValueFitsWithoutSpareRoom_thenItIsAccepted() {
        try (var node = new CommandHarness(SlabAllocator.create(32 << 20))) {
            Client client = node.client();
            node.call(client, "SETRANGE", "grown", "8000000", "x");
            node.call(client, "SETRANGE", "behind", "1200000", "x");
            node.call(client, "SETRANGE", "grown", "8100000", "x");
            for (int i = 0; node.keyspace.usedBytes() < 61 << 19; i++) {
                node.call(client, "SETRANGE", "filler" + i, "200000", "x");
            }
            String payload = node.call(client, "DUMP", "behind").string();

            assertThat(node.call(client, "RESTORE", "k", "0", payload).text()).isEqualTo("OK");
        }
    }

    @Test
    void givenACuckooFilter_whenItGrowsByEqualFilters_thenItSeldomMoves() {
        try (var node = new CountedWork()) {
            node.call("CF.RESERVE a 32768 EXPANSION 1");
            int moves = 0;
            for (int i = 0, ref = 0; i < 120; i++) {
                node.call("CF.ADD a same");
                int now = node.harness.keyspace.database(0).random(new Random(1));
                moves += now == ref ? 0 : 1;
                ref = now;
            }

            assertThat(node.call("MEMORY USAGE a").integer()).isGreaterThan(900_000);
            assertThat(moves).isLessThan(16);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SETRANGE a 1000000 x", "BF.RESERVE a 0.01 1000000"})
    void givenALargeValue_whenOnlyItsKeyOrTtlChanges_thenItIsNotCopied(String create) {
        try (var node = new CountedWork()) {
            node.call(create);
            Reply dump = node.call("DUMP a");
            Reply usage = node.call("MEMORY USAGE a");

            long work =
                    node.of(
                            "EXPIRE a 100; RENAME a a-longer-name; PERSIST a-longer-name; RENAME a-longer-name b; EXPIRE b 50; MOVE b 1; SELECT 1");

            assertThat(work).isLessThan(20_000);
            assertThat(node.call("DUMP b")).isEqualTo(dump);
            assertThat(node.call("TTL b").integer()).isEqualTo(50);
            assertThat(node.call("MEMORY USAGE b")).isEqualTo(usage);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INCRBYFLOAT s 1", "INCREX s BYFLOAT 1", "HINCRBYFLOAT h f 1"})
    void givenAValueTooLongForANumber_whenItIsIncremented_thenItIsNotRead(String command) {
        try (var node = new CountedWork()) {
            String digits = "1".repeat(100_000);
            node.call("SET s " + digits + "; HSET h f " + digits);
            long before = node.allocator.checkedBytes();

            Reply reply = node.harness.call(node.client, command.split(" ", -1));

            assertThat(node.allocator.checkedBytes() - before).isLessThan(2000);
            assertThat(reply.text()).contains("ERR", "float");
        }
    }

    @Test
    void givenAStringInTheShortForm_whenItGrowsBeyondThatForm_thenItIsWhole() {
        try (var node = new CountedWork()) {
            // It fills its last page, so it has no gap.
            int bytes = (1 << 24) - 9;
            node.call("SETRANGE a " + (bytes - 1) + " x; APPEND a 12345; APPEND a 67890");

            assertThat(node.call("STRLEN a").integer()).isEqualTo(bytes + 10);
            assertThat(node.call("GETRANGE a -11 -1").text()).isEqualTo("\"x1234567890\"");
        }
    }

    @Test
    void givenRandomChangesNearPageEnds_whenComparedWithAModel_thenValuesAndSizesAreRight() {
        Seeds.forEach(
                Repetition.of("model.seeds", 3, 100),
                random -> {
                    try (var node = new CountedWork()) {
                        Model[] models = {new Model("a"), new Model("b"), new Model("c")};
                        for (int i = 0; i < 400; i++) {
                            Model model = models[random.nextInt(models.length)];
                            model.change(node, random);
                            model.check(node);
                        }
                        node.call("FLUSHALL SYNC");
                        node.harness.keyspace.reclaim(Integer.MAX_VALUE);
                        assertThat(node.allocator.spareBytes()).isZero();
                    }
                });
    }

    private static final class Model {
        private final String prefix;
        private String key;
        private String value = "";
        private boolean expires;
        private boolean grown;

        Model(String prefix) {
            this.prefix = prefix;
            this.key = prefix;
        }

        void change(CountedWork node, Random random) {
            switch (value.isEmpty() ? 0 : random.nextInt(12)) {
                case 0, 1 -> {
                    int pages = random.nextInt(4) == 0 ? random.nextInt(1, 4) : 17;
                    value = text(random, pages * PAGE_BYTES - random.nextInt(60));
                    expires = random.nextBoolean();
                    grown = false;
                    node.call("SET " + key + " " + value + (expires ? " EX 100" : ""));
                }
                case 2, 3, 4, 5 -> {
                    String more = text(random, random.nextInt(random.nextBoolean() ? 40 : 9000));
                    value += more;
                    grown = true;
                    node.call("APPEND " + key + " " + more);
                }
                case 6, 7 -> {
                    expires = !expires;
                    node.call(expires ? "EXPIRE " + key + " 100" : "PERSIST " + key);
                }
                case 8, 9 -> {
                    String old = key;
                    key = prefix + text(random, random.nextInt(random.nextBoolean() ? 20 : 600));
                    node.call("RENAME " + old + " " + key);
                }
                case 10 -> node.harness.keyspace.releaseSpareUntil(() -> false);
                default -> {
                    var defragmenter = new Defragmenter(node.harness.keyspace);
                    defragmenter.begin();
                    defragmenter.step(Integer.MAX_VALUE);
                }
            }
        }

        private static String text(Random random, int bytes) {
            String word = Long.toHexString(random.nextLong() | Long.MIN_VALUE) + "-";
            return word.repeat(bytes / word.length() + 1).substring(0, bytes);
        }

        void check(CountedWork node) {
            assertThat(node.call("GET " + key).text()).isEqualTo("\"" + value + "\"");
            assertThat(node.call("TTL " + key).integer()).isEqualTo(expires ? 100 : -1);
            long least =
                    node.allocator.capacityFor(Entry.bytes(key.length(), value.length(), expires))
                            + ValueParts.INDEX_BYTES_PER_ENTRY;
            assertThat(node.call("MEMORY USAGE " + key).integer())
                    .isBetween(least, grown ? least + least / 4 + PAGE_BYTES : least);
        }
    }
}
