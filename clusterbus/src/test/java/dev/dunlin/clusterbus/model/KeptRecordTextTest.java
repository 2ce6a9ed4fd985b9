// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.testkit.RandomMessages;
import dev.dunlin.testkit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeptRecordTextTest {
    @Test
    void givenAnyRecord_whenWrittenAndRead_thenItIsTheSame() {
        Seeds.forEach(
                200,
                random -> {
                    KeptRecord kept = RandomMessages.keptRecord(random);
                    assertThat(KeptRecordText.parse(KeptRecordText.format(kept))).isEqualTo(kept);
                });
    }

    @Test
    void givenADamagedText_whenRead_thenItIsARecordOrRefused() {
        Seeds.forEach(
                2_000,
                random -> {
                    var text =
                            new StringBuilder(
                                    KeptRecordText.format(RandomMessages.keptRecord(random)));
                    int at = random.nextInt(text.length());
                    text.replace(
                            at,
                            at + random.nextInt(4),
                            List.of("", " ", "-", ":", ";", ",", "=", "9".repeat(20))
                                    .get(random.nextInt(8)));
                    try {
                        KeptRecord read = KeptRecordText.parse(text.toString());
                        assertThat(KeptRecordText.parse(KeptRecordText.format(read)))
                                .isEqualTo(read);
                    } catch (IllegalArgumentException refused) {
                        assertThat(refused).hasMessageMatching("(?s).+");
                    }
                });
    }
}
