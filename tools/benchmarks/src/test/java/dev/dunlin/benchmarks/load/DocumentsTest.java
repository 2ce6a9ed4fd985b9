// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentsTest {
    @ParameterizedTest
    @ValueSource(ints = {200, 2000, 100_000})
    void givenALength_whenADocumentIsMade_thenItIsJsonOfThatLengthWithLittlePadding(int bytes)
            throws Exception {
        String text = Documents.order(bytes);

        assertThat(text).hasSize(bytes);
        assertThat(new ObjectMapper().readTree(text).get("note").asText()).hasSizeLessThan(120);
    }
}
