// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.base.receipt.ReceiptRules.Verdict;
import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the real [ReceiptRules] and [Receipts] of two shards in virtual time. Copies of requests arrive at any later time, clocks are
/// wrong and jump, receipts expire, and slots migrate with or without them. No request may run twice, or get a reply that is not its own.
class ReceiptSimulationTest {
    private static final int SEEDS = 60;
    private static final int STEPS = 1500;
    private static final int SLOTS = 4;
    private static final int SESSIONS = 5;

    enum Bug {
        NONE,
        HORIZON_STAYS_BEHIND,
        OTHER_SESSIONS_STAY_BEHIND,
        OLD_COPIES_ARE_KEPT,
        NO_GAP
    }

    private static final class Run implements AutoCloseable {
        private final SplittableRandom random;
        private final Bug bug;
        private final Set<Verdict> seen;

        /// A gap relies on the clocks of the two nodes, so a run has either gaps or wrong clocks.
        private final boolean hasGaps;

        private final Keyspace[] nodes = new Keyspace[2];
        private final long[] clockErrorMs = new long[2];
        private final int[] owners = new int[SLOTS];
        private final long[] numbers = new long[SESSIONS];
        private final List<RequestId> sent = new ArrayList<>();
        private final Map<RequestId, String> replies = new HashMap<>();
        private long nowMs = 1_800_000_000_000L;

        Run(long seed, Bug bug, Set<Verdict> seen) {
            this.random = new SplittableRandom(seed);
            this.bug = bug;
            this.seen = seen;
            this.hasGaps = seed % 2 == 0;
            Arrays.setAll(
                    nodes,
                    _ -> new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, SLOTS, seed));
        }

        void step() {
            int node = random.nextInt(2);
            switch (random.nextInt(40)) {
                case 0 -> nowMs += random.nextLong(ReceiptRules.SESSION_MS);
                case 1 ->
                        clockErrorMs[node] =
                                hasGaps || random.nextBoolean()
                                        ? 0
                                        : wrong(ReceiptRules.SESSION_MS * 2);
                case 2, 3 -> receipts(node).expire(nowMs + clockErrorMs[node]);
                case 4, 5 -> migrate(random.nextInt(SLOTS));
                case 6 -> failDuringMigration();
                case 7, 8, 9, 10, 11, 12, 13, 14 -> sent.add(next());
                default -> deliverAny();
            }
            nowMs += random.nextInt(300);
        }

        private long wrong(long msMax) {
            return random.nextLong(-msMax, msMax);
        }

        private Receipts receipts(int node) {
            return nodes[node].receipts();
        }

        private RequestId next() {
            int session = random.nextInt(SESSIONS);
            long madeMs = nowMs + wrong(random.nextInt(8) == 0 ? 3_600_000 : 3000);
            return RequestId.ofSession(
                    "u",
                    "s" + session,
                    ++numbers[session],
                    madeMs,
                    random.nextInt(SLOTS),
                    random.nextLong());
        }

        private void deliverAny() {
            if (!sent.isEmpty()) {
                int back = random.nextInt(Math.min(sent.size(), random.nextInt(4) == 0 ? 60 : 6));
                deliver(sent.get(sent.size() - 1 - back));
            }
        }

        private void deliver(RequestId id) {
            int node = owners[id.slot()];
            Verdict verdict = receipts(node).judge(id, nowMs + clockErrorMs[node]);
            seen.add(verdict);
            assertThat(verdict).isNotEqualTo(Verdict.REUSED);
            if (verdict == Verdict.NEW) {
                String reply = ":" + random.nextLong();
                assertThat(replies.put(id, reply)).as("an earlier run of %s", id).isNull();
                receipts(node).put(receipt(id, reply, node));
            } else if (verdict == Verdict.REPEAT) {
                Receipt stored = requireNonNull(receipts(node).find(id.name(), id.slot(), true));
                assertThat(new String(stored.reply(), US_ASCII))
                        .as("the reply of %s", id)
                        .isEqualTo(replies.get(id));
            }
        }

        private Receipt receipt(RequestId id, String reply, int node) {
            return ReceiptRules.receipt(
                    id,
                    Receipt.Outcome.ANY_RESP,
                    reply.getBytes(US_ASCII),
                    nowMs + clockErrorMs[node],
                    0);
        }

        /// The target gets the receipt of a write that the source's failover undoes.
        private void failDuringMigration() {
            RequestId id = next();
            sent.add(id);
            receipts(1 - owners[id.slot()]).put(receipt(id, ":undone", owners[id.slot()]));
        }

        private void migrate(int slot) {
            Receipts source = receipts(owners[slot]);
            owners[slot] = 1 - owners[slot];
            Receipts target = receipts(owners[slot]);
            if (bug != Bug.OLD_COPIES_ARE_KEPT) {
                target.dropSlots(SlotSet.of(slot));
            }
            if (hasGaps && random.nextInt(4) == 0) {
                if (bug != Bug.NO_GAP) {
                    target.put(ReceiptRules.gap(slot, nowMs));
                }
                return;
            }
            Consumer<Receipt> send =
                    receipt -> {
                        Receipt arrived = Receipt.decode(receipt.encode());
                        if (receipt.slot() == slot) {
                            target.put(arrived);
                        } else if (bug != Bug.OTHER_SESSIONS_STAY_BEHIND) {
                            target.put(ReceiptRules.withoutLastRequest(arrived));
                        }
                    };
            scan(cursor -> source.scan(slot, cursor, send));
            scan(cursor -> source.scanSessions(cursor, send));
            target.raiseHorizon(bug == Bug.HORIZON_STAYS_BEHIND ? 0 : source.horizonMs());
        }

        private static void scan(LongUnaryOperator part) {
            long cursor = 0;
            do {
                cursor = part.applyAsLong(cursor);
            } while (cursor != 0);
        }

        void expireAll() {
            for (Keyspace node : nodes) {
                while (!node.reclaim(Integer.MAX_VALUE)) {
                    // The tables of dropped slots are freed one by one.
                }
                node.receipts().expire(Long.MAX_VALUE);
                assertThat(node.receipts().size()).isZero();
                assertThat(node.receipts().bytes()).isZero();
            }
        }

        @Override
        public void close() {
            Arrays.stream(nodes).forEach(Keyspace::close);
        }
    }

    private static Set<Verdict> simulate(Bug bug) {
        Set<Verdict> seen = EnumSet.noneOf(Verdict.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            try (var run = new Run(seed, bug, seen)) {
                for (int i = 0; i < STEPS; i++) {
                    run.step();
                }
                run.expireAll();
            }
        }
        return seen;
    }

    @Test
    void givenLateCopiesWrongClocksAndMigrations_whenSimulated_thenEachRequestRunsOnceAtMost() {
        assertThat(simulate(Bug.NONE))
                .contains(Verdict.NEW, Verdict.REPEAT, Verdict.GONE, Verdict.AHEAD);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void givenAPlantedBug_whenSimulated_thenItIsFound(Bug bug) {
        assertThatThrownBy(() -> simulate(bug))
                .hasMessageContaining(
                        bug == Bug.OLD_COPIES_ARE_KEPT ? "the reply of" : "an earlier run of");
    }

    @Test
    void givenDamagedBytes_whenDecoded_thenTheyAreAReceiptOrRefused() {
        var random = new SplittableRandom(1);
        byte[] whole = ReceiptRules.gap(7, 1000).encode();
        int refused = 0;
        for (int i = 0; i < 5000; i++) {
            byte[] damaged = Arrays.copyOf(whole, random.nextInt(1, whole.length + 9));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                assertThat(Receipt.decode(damaged).encode()).isEqualTo(damaged);
            } catch (IllegalArgumentException _) {
                refused++;
            }
        }
        assertThat(refused).isBetween(1, 4999);
    }
}
