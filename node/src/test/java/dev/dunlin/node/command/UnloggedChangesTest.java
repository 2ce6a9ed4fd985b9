// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Rare commands after which the copies of a value must still be equal.
class UnloggedChangesTest {
    private static final String SPARSE_HEADER = "HYLL\1" + "\0".repeat(11);

    @AutoClose private final CommandHarness harness = new CommandHarness(false);
    private final Client client = harness.client();

    private Reply call(String line) {
        return harness.call(client, line.split(" "));
    }

    @Test
    void givenATargetWhoseLastRunIsCutOff_whenMergedInto_thenTheChangeIsLogged() {
        // Runs of 8,191 and 8,193 zeros; the second lacks its low byte.
        call("SET k " + SPARSE_HEADER + (char) 0x5f + (char) 0xfe + (char) 0x60);
        call("PFADD source a b c d e f g h");
        harness.takeLog();
        assertThat(call("PFMERGE k source").text()).isEqualTo("OK");
        assertThat(harness.takeLog()).containsExactly("0: PFMERGE k source");
        assertThat(call("PFCOUNT k").integer()).isEqualTo(8);
    }

    @Test
    void givenADamagedHyperLogLog_whenItsLogIsReplayedWithALowerSparseLimit_thenNothingFails() {
        call("PFADD k");
        call("APPEND k x");
        call("COPY k replayed");
        call("PFADD k a b");
        call("CONFIG SET hll-sparse-max-bytes 0");
        client.fromPrimary(true);
        assertThat(call("PFADD replayed a b").text()).isEqualTo("1");
        assertThat(call("GET replayed")).isEqualTo(call("GET k"));
    }

    @Test
    void givenAReplica_whenItsClientCompactsAFilter_thenTheFilterStaysThatOfThePrimary() {
        call("CF.INSERT k ITEMS a b");
        call("CF.DEL k a");
        Reply before = call("DUMP k");
        harness.mayExpire = false;
        assertThat(call("CF.COMPACT k").text()).isEqualTo("OK");
        assertThat(call("DUMP k")).isEqualTo(before);
    }

    @Test
    void givenALargeSetWithEqualWeights_whenSortedAndStored_thenTheOrderIsNotThatOfItsTable() {
        call("CONFIG SET set-max-listpack-entries 0");
        call("SADD k h g f e d c b a");
        call("SORT k BY none* ALPHA STORE to");
        assertThat(call("LRANGE to 0 -1").strings()).hasSize(8).isSorted();
    }

    @Test
    void givenASmallSetWithEqualWeights_whenSortedAndStored_thenTheResultIsLogged() {
        call("CONFIG SET set-max-intset-entries 0");
        call("SADD k 5 0");
        harness.takeLog();
        call("SORT k BY none* ALPHA STORE to");
        assertThat(harness.takeLog()).containsSequence("0: DEL to", "0: RPUSH to 5 0");
    }
}
