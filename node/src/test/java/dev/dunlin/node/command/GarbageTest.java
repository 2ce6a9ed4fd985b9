// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// A transaction runs in one turn of the loop, as a block of the log does in a replay.
class GarbageTest {
    @Test
    void givenALargeSet_whenATransactionReplacesItAgainAndAgain_thenGarbageDoesNotPileUp() {
        try (var node = new CommandHarness(false)) {
            Client client = node.client();
            Keyspace keyspace = node.runner.context().keyspace();
            for (int i = 0; i < 1000; i++) {
                node.call(client, "SADD", "source", i + "x".repeat(1000));
            }
            var peak = new AtomicLong();
            keyspace.allocator()
                    .onGrowth(_ -> peak.accumulateAndGet(keyspace.usedBytes(), Math::max));

            node.call(client, "MULTI");
            for (int i = 0; i < 60; i++) {
                node.call(client, "SUNIONSTORE", "derived", "source");
            }
            node.call(client, "EXEC");

            assertThat(peak.get()).isBetween(2L << 20, 24L << 20);
        }
    }
}
