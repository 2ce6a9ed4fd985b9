// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FileDescriptorsTest {
    @Test
    void givenFewHandles_whenClientsAreLimited_thenFilesAndLinksKeepSome() {
        var descriptors = new FileDescriptors(300, 30);

        assertThat(descriptors.clientsMax()).isEqualTo(233);
        // Another node of the process may have taken descriptors meanwhile.
        assertThat(descriptors.allows(281)).isTrue();
        assertThat(descriptors.allows(282)).isFalse();
    }

    @Test
    void givenManyHandles_whenClientsAreLimited_thenTheReserveDoesNotGrowForEver() {
        assertThat(new FileDescriptors(1 << 20, 100).clientsMax()).isEqualTo((1 << 20) - 1124);
        assertThat(new FileDescriptors(Long.MAX_VALUE, 100).clientsMax())
                .isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void givenTheSmallestLimit_whenClientsAreLimited_thenThereIsRoomForOne() {
        long least = new FileDescriptors(40, 30).limitMin();

        assertThat(new FileDescriptors(least, 30).clientsMax()).isEqualTo(1);
        assertThat(new FileDescriptors(least - 1, 30).clientsMax()).isZero();
    }
}
