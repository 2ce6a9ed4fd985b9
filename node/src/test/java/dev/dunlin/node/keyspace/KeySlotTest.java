// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.model.Slot;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.testkit.Seeds;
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
        return NativeCopy.with(bytes, address -> KeySlot.of(address, length));
    }
}
