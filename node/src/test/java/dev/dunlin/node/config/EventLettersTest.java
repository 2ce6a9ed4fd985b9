// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLettersTest {
    @ParameterizedTest
    @CsvSource({
        "VITSmEKacon,anocKEmSTIV",
        "g$lshzxetda,A",
        "g$lshzxetdn,g$lshzxetdn",
        "KEAoc,AocKE"
    })
    void givenLetters_whenNormalized_thenTheyAreInTheOrderOfRedis(String given, String shown) {
        assertThat(EventLetters.normalize(given)).isEqualTo(shown);
    }

    @Test
    void givenAnUnknownLetter_whenNormalized_thenItIsRefused() {
        assertThatThrownBy(() -> EventLetters.normalize("Kr"))
                .hasMessageContaining("Invalid event class");
    }
}
