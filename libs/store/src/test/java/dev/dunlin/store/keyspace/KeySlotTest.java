// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.testkit.Seeds;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class KeySlotTest {
    private static final int KEY_BYTES_MAX = 70;

    @Test
    void givenTheExampleOfTheSpecification_whenHashed_thenTheSlotIsItsChecksum() {
        assertThat(slotOf("123456789".getBytes(UTF_8), 9)).isEqualTo(0x31C3);
    }

    /// The bytes after each key must not count, even if they are braces.
    @Test
    void givenKeysWithBracesAnywhere_whenHashed_thenTheSlotIsThatOfThePlainLoop() {
        Seeds.forEach(
                300,
                random -> {
                    byte[] bytes = new byte[KEY_BYTES_MAX];
                    random.nextBytes(bytes);
                    for (int braces = random.nextInt(12); braces > 0; braces--) {
                        bytes[random.nextInt(bytes.length)] =
                                (byte) (random.nextBoolean() ? '{' : '}');
                    }
                    for (int length = 0; length <= bytes.length; length++) {
                        assertThat(slotOf(bytes, length))
                                .isEqualTo(Slot.ofKey(Arrays.copyOf(bytes, length)));
                    }
                });
    }

    private static int slotOf(byte[] bytes, int length) {
        try (Arena arena = Arena.ofConfined()) {
            return KeySlot.of(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes).address(), length);
        }
    }
}
