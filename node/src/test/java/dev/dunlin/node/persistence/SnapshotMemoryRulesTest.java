// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotMemoryRulesTest {
    private final SnapshotMemoryRules rules = new SnapshotMemoryRules(1200, 50);

    @Test
    void givenRoomBelowMaxmemory_whenASnapshotNeedsMuchOfIt_thenNothingHappens() {
        assertThat(rules.waitsForDisk(900, 300)).isFalse();
        assertThat(rules.writesAhead(900, 500)).isFalse();
        assertThat(rules.fails(900, 500, 300)).isFalse();
    }

    @Test
    void givenAFullNode_whenKeptDataGrows_thenItGoesToDiskBeforeTheSnapshotFails() {
        assertThat(rules.waitsForDisk(1200, 30)).isTrue();
        assertThat(rules.writesAhead(1220, 20)).isTrue();
        assertThat(rules.fails(1330, 130, 20)).isFalse();
        assertThat(rules.fails(1330, 130, 21)).isTrue();
    }

    @Test
    void givenDataAboveMaxmemoryOrNoLimit_whenASnapshotRuns_thenItDoesNotFail() {
        assertThat(rules.fails(5000, 10, 20)).isFalse();
        assertThat(new SnapshotMemoryRules(0, 50).fails(5000, 4000, 20)).isFalse();
    }
}
