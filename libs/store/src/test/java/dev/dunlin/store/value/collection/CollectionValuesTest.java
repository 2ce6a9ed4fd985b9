// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.SlabAllocator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CollectionValuesTest {
    private final Keyspace keyspace =
            new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, 1, 42);
    private final long text = keyspace.allocateScratch(Decimal.LONG_CHARS_MAX);
    private final SplittableRandom random = new SplittableRandom(1);
    private int keys;
    private int draws;

    @AfterEach
    void close() {
        keyspace.close();
    }

    @Test
    void givenALargeHashWithHiddenFields_whenAFewAreDrawn_thenTheOthersAreNotVisited() {
        HashValue hash = create(new HashValue(keyspace));
        for (int i = 0; i < 5000; i++) {
            hash.put(text, write(i), text, 1);
            hash.expire(text, write(i), i % 2 == 0 ? 10 : 30);
        }
        hash.seenAt(20);
        RandomGenerator counted =
                () -> {
                    draws++;
                    return random.nextLong();
                };
        var drawn = new HashSet<Long>();

        hash.forEachRandom(
                5,
                counted,
                pair -> drawn.add(Decimal.parseLong(pair.fieldAddress(), pair.fieldBytes())));

        assertThat(drawn).hasSize(5).allMatch(field -> field % 2 == 1);
        assertThat(draws).isLessThan(500);
        assertThat(hash.shownCount(6)).isBetween(6, 50);
        assertThat(hash.shownCount(2501)).isEqualTo(2500);
    }

    @Test
    void givenASmallHash_whenTimesChange_thenItIsDueWhenItsFirstFieldIs() {
        HashValue hash = create(new HashValue(keyspace));
        Map<Integer, Long> times = new HashMap<>();
        hash.put(text, write(-1), text, 1);
        hash.expire(text, write(-1), 5000);
        for (int i = 0; i < 3000; i++) {
            int field = random.nextInt(12);
            int bytes = write(field);
            times.remove(field);
            if (random.nextInt(4) == 0) {
                hash.remove(text, bytes);
            } else if (random.nextInt(4) == 0 || !hash.find(text, bytes)) {
                hash.put(text, bytes, text, random.nextInt(bytes + 1));
            } else {
                long timeMs = 40L * random.nextInt(6);
                hash.expire(text, bytes, timeMs);
                times.put(field, timeMs == HashValue.NO_TIME ? 5000 : timeMs);
            }

            assertThat(TimedHash.dueMs(keyspace.allocator().address(hash.ref())))
                    .isEqualTo(times.values().stream().reduce(5000L, Math::min));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 600})
    void givenMoreAnnouncedThanAdded_whenAddingEnds_thenNoRoomIsLeft(int added) {
        assertThat(sizes(added, 5000)).isEqualTo(sizes(added, 0));
    }

    private List<Long> sizes(int added, int announced) {
        HashValue hash = create(new HashValue(keyspace));
        SetValue set = create(new SetValue(keyspace));
        SortedSetValue sorted = create(new SortedSetValue(keyspace));
        SetMember member = SetValue.newMember(keyspace);
        List<OpenValue<?>> values = List.of(hash, set, sorted);
        values.forEach(value -> value.beginAdding(announced));
        for (int i = 0; i < added; i++) {
            hash.put(text, write(i), text, 1);
            set.add(member.ofInteger(i));
            sorted.add(text, write(i), i);
        }
        var sizes = new ArrayList<Long>();
        for (OpenValue<?> value : values) {
            value.endAdding();
            long entry = keyspace.allocator().address(value.ref());
            sizes.add(keyspace.allocator().capacity(value.ref()));
            sizes.add((long) Entry.valueBytes(entry));
            if (ValueType.parts(value.kind()).count(keyspace, entry) > 0) {
                sizes.add(keyspace.index().tableBytes(Memory.getInt(Entry.value(entry))));
            }
        }
        return sizes;
    }

    @Test
    void givenASmallSortedSet_whenScoresChange_thenRanksFollowThem() {
        SortedSetValue set = create(new SortedSetValue(keyspace));
        Map<Integer, Double> scores = new HashMap<>();
        double[] factors = {0.25, -0.25, 1e-9, 1e21, 1000.5};
        for (int i = 0; i < 2000; i++) {
            int member = 100 + random.nextInt(60);
            double score = random.nextInt(1, 70) * factors[random.nextInt(factors.length)];
            Double old = scores.put(member, score);
            assertThat(set.find(text, write(member))).isEqualTo(old != null);
            if (old == null) {
                set.add(text, write(member), score);
            } else if (old != score) {
                set.changeScore(score);
            }

            var order = new ArrayList<>(new TreeSet<>(scores.keySet()));
            order.sort(Comparator.comparingDouble(it -> scores.getOrDefault(it, 0.0)));
            assertThat(set.rank(text, write(member))).isEqualTo(order.indexOf(member));
            assertThat((long) set.rankOfScore(score, true))
                    .isEqualTo(scores.values().stream().filter(it -> it <= score).count());
        }
    }

    @Test
    void givenIntsets_whenMerged_thenTheResultIsAsIfItsMembersWereAddedOneByOne() {
        SetMember member = SetValue.newMember(keyspace);
        SetValue result = new SetValue(keyspace);
        SetValue expected = new SetValue(keyspace);
        long[] extremes = {Long.MIN_VALUE, -70_000, 70_000, Long.MAX_VALUE};
        for (int round = 0; round < 200; round++) {
            boolean common = round % 2 == 0;
            var model = new TreeSet<Long>();
            int[] refs = new int[2 + random.nextInt(2)];
            for (int i = 0; i < refs.length; i++) {
                var integers = new TreeSet<Long>();
                random.longs(1L << random.nextInt(8), -60, 60).forEach(integers::add);
                integers.add(extremes[random.nextInt(extremes.length)]);
                SetValue set = create(result);
                integers.forEach(integer -> set.add(member.ofInteger(integer)));
                refs[i] = set.ref();
                if (i == 0) {
                    model.addAll(integers);
                } else {
                    model.removeIf(integer -> integers.contains(integer) != common);
                }
            }
            int limit = 1 << random.nextInt(9);
            expected.draft(ValueKind.SET_INTSET);
            model.stream().limit(limit).forEach(integer -> expected.add(member.ofInteger(integer)));

            result.draftOfIntsets(refs, common, limit);

            assertThat(bytes(result)).isEqualTo(bytes(expected));
            result.discard();
            expected.discard();
        }
    }

    private byte[] bytes(SetValue set) {
        long entry = keyspace.allocator().address(set.ref());
        byte[] bytes = new byte[Entry.valueBytes(entry)];
        Memory.copyOut(Entry.value(entry), bytes, 0, bytes.length);
        return bytes;
    }

    private <V extends OpenValue<V>> V create(V value) {
        int bytes = write(1000 + keys++);
        return value.create(
                keyspace.database(0),
                0,
                text,
                bytes,
                keyspace.hash(text, bytes),
                Database.NO_EXPIRY);
    }

    private int write(long number) {
        return (int) (Decimal.write(text, number) - text);
    }
}
