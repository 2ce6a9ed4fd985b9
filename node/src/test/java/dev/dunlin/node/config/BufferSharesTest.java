// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ReplicationSettings;
import org.junit.jupiter.api.Test;

class BufferSharesTest {
    private static final long MEGABYTE = 1 << 20;

    @Test
    void givenLittleMemory_whenItIsShared_thenAllPartsTogetherFit() {
        var shares = new BufferShares(192 * MEGABYTE);

        assertThat(shares.clientBytes() + shares.snapshotBytes())
                .isLessThanOrEqualTo(shares.directBytes() * 3 / 4);
        assertThat(limit(shares, 256 * MEGABYTE) + shares.fileBytes())
                .isLessThanOrEqualTo(shares.directBytes());
        assertThat(2 * shares.requestBytes()).isLessThanOrEqualTo(shares.clientBytes());
    }

    @Test
    void givenNoLimitForReplicas_whenMemoryIsShared_thenThereIsOne() {
        var shares = new BufferShares(64 * MEGABYTE);

        assertThat(limit(shares, 0)).isEqualTo(48 * MEGABYTE);
    }

    @Test
    void givenMuchMemory_whenItIsShared_thenTheSetLimitsHold() {
        var shares = new BufferShares(4096 * MEGABYTE);

        assertThat(limit(shares, 256 * MEGABYTE)).isEqualTo(256 * MEGABYTE);
        assertThat(shares.snapshotBytes()).isEqualTo(256 * MEGABYTE);
        assertThat(shares.fileBytes()).isEqualTo(64 * MEGABYTE);
    }

    private static long limit(BufferShares shares, long hardBytes) {
        return ReplicationSettings.limit(new BufferLimits.Limit(hardBytes, 0, 0), 0, shares)
                .hardBytes();
    }
}
