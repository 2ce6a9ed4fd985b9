// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyHashTest {
    private static final int KEYS = 1000;

    /// A word that makes a factor zero would hide the word beside it, and the seed too.
    @ParameterizedTest
    @ValueSource(longs = {0, -1, KeyHash.K0, KeyHash.K1, KeyHash.K2})
    void givenKeysMadeOfAConstant_whenOneWordDiffers_thenNoneCollide(long constant) {
        try (var region = NativeRegion.reserve(64)) {
            for (int length = 8; length <= 64; length += 8) {
                for (int varied = 0; varied < length; varied += 8) {
                    Set<Long> hashes = new HashSet<>();
                    for (int i = 0; i < KEYS; i++) {
                        for (int at = 0; at < length; at += 8) {
                            Memory.putLong(region.address() + at, at == varied ? i : constant);
                        }
                        hashes.add(KeyHash.hash(region.address(), length, 0x1234_5678_9ABC_DEF1L));
                    }
                    assertThat(hashes.size()).as("byte %d of %d", varied, length).isEqualTo(KEYS);
                }
            }
        }
    }
}
