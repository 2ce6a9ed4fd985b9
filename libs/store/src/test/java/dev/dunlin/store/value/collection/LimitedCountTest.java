// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counting up to a limit, as ZINTERCARD and SINTERCARD do, must not walk through the rest of a collection.
class LimitedCountTest {
    private final Keyspace keyspace =
            new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, 1, 42);
    private final long text = keyspace.allocateScratch(Decimal.LONG_CHARS_MAX);
    private int tested;

    @AfterEach
    void close() {
        keyspace.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2000})
    void givenASortedSet_whenCountedUpToALimit_thenTheLastElementIsNotReached(int members) {
        Memory.putByte(text, (byte) 'k');
        SortedSetValue set =
                new SortedSetValue(keyspace)
                        .create(
                                keyspace.database(0),
                                0,
                                text,
                                1,
                                keyspace.hash(text, 1),
                                Database.NO_EXPIRY);
        for (int i = 0; i < members; i++) {
            set.add(text, (int) (Decimal.write(text, i) - text), i);
        }

        assertThat(set.count(5, _ -> tested++ % 3 == 0)).isEqualTo(5);
        // The set still shows the last element that it has visited.
        assertThat(set.score()).isLessThan(2.0 * tested);
        assertThat(set.count(members, element -> element.score() % 2 == 1)).isEqualTo(members / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {ValueKind.SET_INTSET, ValueKind.SET_LISTPACK, ValueKind.SET_TABLE})
    void givenASet_whenCountedUpToALimit_thenTheLastMemberIsNotReached(int kind) {
        SetValue set = new SetValue(keyspace).draft(kind);
        SetMember member = SetValue.newMember(keyspace);
        for (int i = 0; i < 120; i++) {
            set.add(member.ofInteger(i));
        }
        // The set shows all its members through this one object.
        SetMember shown = set.random(new Random(1));
        set.forEach(_ -> {});
        int lastPlace = shown.place();

        assertThat(set.count(2, _ -> tested++ % 2 == 0)).isEqualTo(2);
        assertThat(shown.place()).isNotEqualTo(lastPlace);
        assertThat(set.count(100, it -> it.isInteger() && it.integer() % 2 == 1)).isEqualTo(60);
        set.discard();
    }
}
