// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.testkit.FailingAllocator;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A planted bug throws in the middle of a command. Either nothing has changed and the client gets an error, or the node stops.
@ExpectedErrors("command failed reason=internal_error")
class HalfWriteTest {
    private static final String LONG = "x".repeat(100);

    private Runnable bug =
            () -> {
                throw new IllegalStateException("planted");
            };

    /// The harness is not closed, because half-written data cannot be freed.
    @AutoClose private final FailingAllocator memory = new FailingAllocator(() -> bug.run());

    private final CommandHarness node = new CommandHarness(memory);
    private final Client client = node.client();

    @BeforeEach
    void addAHashWithABlockForEachField() {
        node.allowsInternalErrors = true;
        call("HSET", "hash", "first", LONG);
        node.takeLog();
    }

    private Reply call(String... words) {
        return node.call(client, words);
    }

    private void assertNodeStops(String... words) {
        assertThatThrownBy(() -> call(words))
                .isInstanceOf(Invariant.Broken.class)
                .hasRootCauseMessage("planted");
    }

    @Test
    void givenAWrittenField_whenTheNextOneThrows_thenTheNodeStopsAndLogsNothing() {
        memory.failAfter(1);

        assertNodeStops("HSET", "hash", "a", LONG, "b", LONG);
        assertThat(node.takeLog()).isEmpty();
    }

    @Test
    void givenAScriptThatCatchesErrors_whenTheStackOverflowsInsideAWrite_thenTheNodeStops() {
        bug =
                () -> {
                    throw new StackOverflowError("planted");
                };
        memory.failAfter(1);

        assertNodeStops("EVAL", "pcall(redis.pcall, 'HSET', 'hash', 'a', 1, 'b', 2)", "0");
    }

    @Test
    void givenATransactionThatHasWritten_whenItsNextCommandThrows_thenTheNodeStops() {
        call("MULTI");
        call("HDEL", "hash", "first");
        call("SET", "key", "value");
        memory.failAfter(0);

        assertNodeStops("EXEC");
    }

    @Test
    void givenNoChangeYet_whenACommandScriptOrTransactionThrows_thenTheClientGetsAnError() {
        memory.failAfter(0);
        assertThat(call("SET", "key", "value").string()).startsWith("ERR internal error in 'set'");
        memory.failAfter(0);
        assertThat(call("EVAL", "redis.call('SET', 'key', 1)", "0").string())
                .startsWith("ERR internal error in 'eval'");
        call("MULTI");
        call("SET", "key", "value");
        call("DEL", "hash");
        memory.failAfter(0);
        assertThat(call("EXEC").string()).startsWith("ERR internal error in 'exec'");

        assertThat(node.stats().internalErrors).isEqualTo(3);
        assertThat(call("INFO", "commandstats").string())
                .containsPattern("cmdstat_set:.*failed_calls=1");
        assertThat(call("TYPE", "hash").string()).isEqualTo("hash");
        assertThat(call("EVAL", "return redis.call('SET', 'key', 2, 'NX')", "0").string())
                .isEqualTo("OK");
        assertThat(node.takeLog()).containsExactly("0: SET key 2 NX");
    }

    @Test
    void givenACommandOfThePrimary_whenItThrowsHalfway_thenTheFailureIsLeftToTheReplicasRepair() {
        client.fromPrimary(true);
        memory.failAfter(1);

        assertThatThrownBy(() -> call("HSET", "hash", "a", LONG, "b", LONG)).hasMessage("planted");
    }

    @ParameterizedTest
    @EnumSource(
            names = {"TRANSACTIONS", "SERVER"},
            mode = EnumSource.Mode.EXCLUDE)
    void givenRandomCommands_whenOneChangesData_thenTheStoreHasCountedAChange(
            CommandGenerator family) {
        var random = new Random(Seeds.LONG_RUN);
        call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
        String before = call("DEBUG", "DIGEST").string();
        for (int i = 0; i < Repetition.of(100, 2000); i++) {
            List<String> command = family.next(random);
            long changes = node.keyspace.changes();

            node.run(client, command);

            String after = call("DEBUG", "DIGEST").string();
            assertThat(node.keyspace.changes() != changes || after.equals(before))
                    .as("%s", command)
                    .isTrue();
            before = after;
        }
    }
}
