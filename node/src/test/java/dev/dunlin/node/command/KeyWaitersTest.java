// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.blocking.KeyWaiters;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeyWaitersTest {
    private final CommandHarness node = new CommandHarness(false);
    private int tries;
    private final IntPredicate anyKind = this::countTry;

    private boolean countTry(int unusedKind) {
        tries++;
        return true;
    }

    @AfterEach
    void close() {
        for (Client client : node.clients()) {
            var wait = client.blocked();
            if (wait != null) {
                wait.cancel();
            }
        }
        node.close();
    }

    /// Blocks a new client on the key `jobs`.
    private void block(String condition, String command) {
        String[] words = command.split(" ", -1);
        node.call(node.client(), words);
        node.context.block(
                Stream.of(words).map(word -> word.getBytes(US_ASCII)).toArray(byte[][]::new),
                new KeyWaiters.Wish(
                        List.of("jobs".getBytes(US_ASCII)),
                        anyKind,
                        false,
                        0,
                        ReplyWriter::nilArray,
                        0,
                        List.of(condition)));
    }

    @Test
    void givenManyThatWaitForTheSame_whenOneFindsNothing_thenTheOthersAreNotTried() {
        for (int i = 0; i < 50; i++) {
            block("9-0", "XREAD BLOCK 0 STREAMS jobs 9-0");
        }

        node.call(node.client(), "XADD", "jobs", "1-0", "f", "v");
        assertThat(tries).isEqualTo(1);

        node.call(node.client(), "XADD", "jobs", "10-0", "f", "v");
        assertThat(node.context.listeners().blockedKeys().keys()).isZero();
    }

    @Test
    void givenSeveralQueuesOfAKey_whenItChanges_thenClientsAreServedInTheOrderOfArrival() {
        for (int i = 0; i < 6; i++) {
            block("queue" + i % 3, "BLMOVE jobs taken" + i + " LEFT LEFT 0");
        }
        node.takeLog();

        node.call(node.client(), "RPUSH", "jobs", "a", "b", "c", "d", "e");

        assertThat(node.takeLog().toString())
                .containsSubsequence("taken0", "taken1", "taken2", "taken3", "taken4")
                .doesNotContain("taken5");
    }
}
