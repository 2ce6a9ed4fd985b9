// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestRoomTest {
    @Test
    void givenALongArgument_whenItArrives_thenTheBufferGrowsWithItUpToItsEnd() {
        assertThat(RequestRoom.bytes(100_000, 1_000_000)).isEqualTo(200_000);
        assertThat(RequestRoom.bytes(250_000, 1_000_000)).isEqualTo(1_015_625);
        assertThat(RequestRoom.bytes(700_000, 1_000_000)).isEqualTo(1_015_625);
    }

    @Test
    void givenManyShortArguments_whenTheyArrive_thenTheBufferIsCopiedSeldom() {
        assertThat(RequestRoom.bytes(100_000, 100_010)).isEqualTo(200_000);
        assertThat(RequestRoom.bytes(100_000, 0)).isEqualTo(200_000);
    }

    @Test
    void givenTheLongestRequest_whenItGrows_thenTheSizeFitsABuffer() {
        assertThat(RequestRoom.bytes(1_500_000_000, 0)).isEqualTo(Integer.MAX_VALUE);
        assertThat(RequestRoom.bytes(1_000_000_000, 3_000_000_000L)).isEqualTo(Integer.MAX_VALUE);
    }
}
