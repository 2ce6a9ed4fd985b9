// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TemporaryKeysTest {
    static Stream<String> keys() {
        return Stream.of("", "a", "{t}a", "a{", "a{b", "a}b", "a{}b", "{}{t}", "a\u00ff\n")
                .flatMap(end -> Stream.of("app:" + end, "app:" + "x".repeat(250) + end, end + "y"));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void givenAnyKey_whenANameBesideItIsMade_thenItHasItsSlotAndItsPrefix(String text) {
        byte[] key = text.getBytes(ISO_8859_1);

        byte[] name = new TemporaryKeys().beside(key);

        assertThat(Slot.ofKey(name)).isEqualTo(Slot.ofKey(key));
        assertThat(new String(name, ISO_8859_1).startsWith("app:"))
                .isEqualTo(text.startsWith("app:"));
        assertThat(TemporaryKeys.isTemporary(name)).isTrue();
        assertThat(TemporaryKeys.isTemporary(key)).isFalse();
    }

    @Test
    void givenTwoWriters_whenTheyNameAKeyOfOneSlot_thenTheNamesDiffer() {
        assertThat(new TemporaryKeys().inSlot(7)).isNotEqualTo(new TemporaryKeys().inSlot(7));
    }
}
