// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SetAsideCopyTest {
    /// As 1.2.0 has it in its file and in INFO.
    private static final String STORED =
            "name=lost-1;reason=lost;time=9;data-time=8;keys=3;bytes=70;slots=0-99 120;position=ab@5;merged=12,all,0de2";

    @Test
    void givenAMergedCopy_whenWritten_thenItsFileIsUnchangedAndInfoHasNoComma() {
        SetAsideCopy copy = SetAsideCopy.parse(STORED);

        assertThat(copy).hasToString(STORED);
        assertThat(copy.infoText()).doesNotContain(",");
        assertThat(SetAsideCopy.parse(copy.infoText())).isEqualTo(copy);
    }
}
