// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import static dev.dunlin.node.lossless.IncarnationRules.Strength.DISK;
import static dev.dunlin.node.lossless.IncarnationRules.Strength.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IncarnationRulesTest {
    @Test
    void givenAStoredIncarnation_whenTheNodeStarts_thenItSyncsItsFilesBeforeItAcknowledges() {
        var rules = new IncarnationRules(7, true);
        assertThat(rules.mayAcknowledge(DISK)).isFalse();
        assertThat(rules.next(DISK, false)).isEqualTo(IncarnationRules.Step.WAIT);

        assertThat(rules.next(DISK, true)).isEqualTo(IncarnationRules.Step.WRITE);
        rules.done(true);

        assertThat(rules.mayAcknowledge(DISK)).isTrue();
    }

    @Test
    void givenAFileThatCannotBeDeleted_whenTheNodeWouldAcknowledgeFromMemory_thenItDoesNot() {
        var rules = new IncarnationRules(7, true);

        assertThat(rules.next(MEMORY, true)).isEqualTo(IncarnationRules.Step.DELETE);
        rules.done(false);
        assertThat(rules.mayAcknowledge(MEMORY)).isFalse();

        assertThat(rules.next(MEMORY, true)).isEqualTo(IncarnationRules.Step.DELETE);
        rules.done(true);
        assertThat(rules.mayAcknowledge(MEMORY)).isTrue();
    }

    @Test
    void givenAWriteUnderWay_whenTheDataIsReplaced_thenTheNewIncarnationIsWrittenToo() {
        var rules = new IncarnationRules(7, false);
        rules.next(DISK, true);

        rules.renew(8);
        rules.done(true);

        assertThat(rules.mayAcknowledge(DISK)).isFalse();
        assertThat(rules.mayAcknowledge(MEMORY)).isFalse();
        assertThat(rules.next(DISK, true)).isEqualTo(IncarnationRules.Step.WRITE);
    }
}
