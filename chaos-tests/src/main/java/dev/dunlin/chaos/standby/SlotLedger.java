// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The workload of one slot, whose keys prove by themselves that they are a prefix of some primary's history.
///
/// Step `n` changes seven keys in one script. It adds a random amount to a sum, and appends `n:amount:sum:count` to a list. A write that
/// is lost, repeated, split, or taken from another history leaves the sum different from the list's for ever.
///
/// Pure.
final class SlotLedger {
    private static final int ENTRIES_KEPT = 12;
    private static final int ITEMS = 4;

    private static final String STEP =
            """
            local p, amount = ARGV[1], tonumber(ARGV[2])
            local n = redis.call('INCR', KEYS[1])
            local sum = redis.call('INCRBY', p..'sum', amount)
            local count = redis.call('INCR', p..'ttl')
            if count == 1 then redis.call('PEXPIRE', p..'ttl', 300) end
            redis.call('RPUSH', p..'log', string.format('%%d:%%d:%%d:%%d', n, amount, sum, count))
            redis.call('LTRIM', p..'log', -%d, -1)
            redis.call('HINCRBY', p..'bank', 'from', -amount)
            redis.call('HINCRBY', p..'bank', 'to', amount)
            redis.call('SET', p..'item'..(n %% %d), n)
            redis.call('DEL', p..'item'..((n + 1) %% %d))
            return n\
            """
                    .formatted(ENTRIES_KEPT, ITEMS, ITEMS);

    private static final String READ =
            """
            local p, words = ARGV[1], {}
            for _, name in ipairs({'base', 'n', 'sum', 'ttl', 'item0', 'item1', 'item2', 'item3'}) do
              words[#words + 1] = redis.call('GET', p..name) or '0'
            end
            words[#words + 1] = redis.call('HGET', p..'bank', 'from') or '0'
            words[#words + 1] = redis.call('HGET', p..'bank', 'to') or '0'
            for _, entry in ipairs(redis.call('LRANGE', p..'log', 0, -1)) do words[#words + 1] = entry end
            return table.concat(words, ' ')\
            """;

    private static final int FIRST_ITEM = 4;
    private static final int FIRST_ENTRY = FIRST_ITEM + ITEMS + 2;

    /// One element of the list.
    record Entry(long step, long amount, long sum, long count) {}

    /// What one read has found.
    ///
    /// @param text the reply
    record State(String text) {
        private long number(int index) {
            return Long.parseLong(text.split(" ", -1)[index]);
        }

        long steps() {
            return number(1);
        }

        List<Entry> entries() {
            return Stream.of(text.split(" ", -1))
                    .skip(FIRST_ENTRY)
                    .map(entry ->
                            Stream.of(entry.split(":", -1)).mapToLong(Long::parseLong).toArray())
                    .map(parts -> new Entry(parts[0], parts[1], parts[2], parts[3]))
                    .toList();
        }

        /// {@return why no primary has ever had these keys}
        Optional<String> flaw() {
            List<Entry> entries = entries();
            Entry last = entries.isEmpty() ? new Entry(0, 0, 0, 0) : entries.getLast();
            if (number(0) != 1) {
                return Optional.of("a key is missing that was written first and never deleted");
            }
            if (last.step() != steps()
                    || entries.size() != Math.min(steps(), ENTRIES_KEPT)
                    || !isConsecutive(entries)) {
                return Optional.of("the list does not have each of the last steps once");
            }
            if (number(2) != last.sum()
                    || number(FIRST_ENTRY - 2) != -last.sum()
                    || number(FIRST_ENTRY - 1) != last.sum()) {
                return Optional.of("the sums differ from that of the list");
            }
            if (number(3) != 0 && number(3) != last.count()) {
                return Optional.of("the counter with a TTL differs from that of the list");
            }
            return IntStream.range(0, ITEMS)
                            .allMatch(item -> number(FIRST_ITEM + item) == expectedItem(item))
                    ? Optional.empty()
                    : Optional.of("an item is missing, or was not deleted");
        }

        private static boolean isConsecutive(List<Entry> entries) {
            return IntStream.range(1, entries.size())
                    .allMatch(i ->
                            entries.get(i).step() == entries.get(i - 1).step() + 1
                                    && entries.get(i).sum()
                                            == entries.get(i - 1).sum() + entries.get(i).amount());
        }

        private long expectedItem(int item) {
            long age = Math.floorMod(steps() - item, ITEMS);
            return age == ITEMS - 1 ? 0 : Math.max(0, steps() - age);
        }
    }

    private final String prefix;

    /// @param spansSlots whether its keys have no hash tag, which only a cluster with one shard allows
    SlotLedger(int number, boolean spansSlots) {
        prefix = spansSlots ? "ledger" + number + ":" : "{ledger" + number + "}";
    }

    List<String> create() {
        return List.of("SET", prefix + "base", "1");
    }

    List<String> step(long amount) {
        return List.of("EVAL", STEP, "1", prefix + "n", prefix, Long.toString(amount));
    }

    List<String> read() {
        return List.of("EVAL_RO", READ, "1", prefix + "n", prefix);
    }

    @Override
    public String toString() {
        return prefix;
    }
}
