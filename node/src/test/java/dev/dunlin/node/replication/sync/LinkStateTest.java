// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import static dev.dunlin.node.replication.sync.LinkState.CONNECTED;
import static dev.dunlin.node.replication.sync.LinkState.CONNECTING;
import static dev.dunlin.node.replication.sync.LinkState.HANDSHAKE;
import static dev.dunlin.node.replication.sync.LinkState.LOADING;
import static dev.dunlin.node.replication.sync.LinkState.NONE;
import static dev.dunlin.node.replication.sync.LinkState.TRANSFER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.Invariant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LinkStateTest {
    private static final List<LinkState> FULL_SYNC =
            List.of(CONNECTING, HANDSHAKE, TRANSFER, LOADING, CONNECTED);
    private static final List<LinkState> PARTIAL_SYNC = List.of(CONNECTING, HANDSHAKE, CONNECTED);

    @ParameterizedTest
    @EnumSource
    void givenAState_whenLeft_thenOnlyTheNextStepOfASyncOrTheCloseIsLegal(LinkState from) {
        for (LinkState next : LinkState.values()) {
            if (Stream.of(FULL_SYNC, PARTIAL_SYNC).anyMatch(sync -> follows(sync, from, next))) {
                assertThat(from.to(next)).isEqualTo(next);
            } else {
                assertThatThrownBy(() -> from.to(next))
                        .isInstanceOf(Invariant.Broken.class)
                        .hasMessageEndingWith("from " + from + " to " + next);
            }
        }
    }

    private static boolean follows(List<LinkState> sync, LinkState from, LinkState next) {
        return sync.contains(from)
                && (next == NONE || sync.indexOf(next) == sync.indexOf(from) + 1);
    }
}
