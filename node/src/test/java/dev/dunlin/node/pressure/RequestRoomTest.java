// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestRoomTest {
    private static final long NO_LIMIT = Long.MAX_VALUE;

    @Test
    void givenALongArgument_whenItArrives_thenTheBufferGrowsOnceToHoldIt() {
        assertThat(RequestRoom.bytes(100_000, 100_000, 1_000_000, NO_LIMIT)).isEqualTo(1_015_625);
        assertThat(RequestRoom.bytes(1_015_625, 999_999, 1_000_000, NO_LIMIT)).isEqualTo(1_015_625);
    }

    @Test
    void givenManyShortArguments_whenTheyArrive_thenTheBufferIsCopiedSeldom() {
        assertThat(RequestRoom.bytes(100_000, 100_000, 100_010, NO_LIMIT)).isEqualTo(203_125);
        assertThat(RequestRoom.bytes(100_000, 100_000, 0, NO_LIMIT)).isEqualTo(203_125);
        assertThat(RequestRoom.bytes(203_125, 150_000, 0, NO_LIMIT)).isEqualTo(203_125);
    }

    @Test
    void givenTheLongestRequest_whenItGrows_thenTheSizeEndsThere() {
        assertThat(RequestRoom.bytes(100_000, 100_000, 0, 128_000)).isEqualTo(130_000);
        assertThat(RequestRoom.bytes(1_500_000_000, 1_500_000_000, 0, NO_LIMIT))
                .isEqualTo(Integer.MAX_VALUE);
    }
}
