// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Repetition;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Filters and sketches that commands have driven to their limits can be loaded again.
class SketchLimitsTest {
    @AutoClose private final CommandHarness harness = new CommandHarness(false);
    private final Client client = harness.client();

    private Reply call(String line) {
        return harness.call(client, line.split(" "));
    }

    private static String numbers(int count) {
        return IntStream.range(0, count).mapToObj(i -> " " + i).collect(Collectors.joining());
    }

    private void assertLoadsUnchanged() {
        String payload = call("DUMP k").string();
        assertThat(harness.call(client, "RESTORE", "copy", "0", payload, "REPLACE").string())
                .isEqualTo("OK");
        assertThat(call("DUMP copy").string()).isEqualTo(payload);
    }

    @Test
    void givenADigestThatDoubles_whenItsWeightWouldOverflow_thenItIsRefusedAndAlwaysLoads() {
        call("TDIGEST.CREATE k");
        call("TDIGEST.CREATE s");
        call("TDIGEST.ADD s" + numbers(1000));
        for (int i = 0; i < 53; i++) {
            assertThat(call("TDIGEST.MERGE k 2 k s").string()).isEqualTo("OK");
            assertLoadsUnchanged();
        }
        assertThat(call("TDIGEST.MERGE k 2 k s").string())
                .isEqualTo("ERR T-Digest: overflow detected");
        call("TDIGEST.ADD k" + numbers(5000));
        assertLoadsUnchanged();
    }

    @Test
    void givenALogThatDoublesADigestToInfinity_whenItIsReplayed_thenNothingFailsAndItLoads() {
        client.fromPrimary(true);
        call("TDIGEST.CREATE k");
        call("TDIGEST.ADD k 1 2 3");
        for (int i = 0; i < 1100; i++) {
            assertThat(call("TDIGEST.MERGE k 1 k").string()).isEqualTo("OK");
        }
        call("TDIGEST.ADD k" + numbers(1000));
        assertLoadsUnchanged();
    }

    @Test
    void givenTheLargestDoubles_whenADigestMergesThem_thenItsMeansStayFinite() {
        call("TDIGEST.CREATE k");
        call(
                "TDIGEST.ADD k"
                        + (" " + Double.MAX_VALUE + " " + -Double.MAX_VALUE).repeat(300)
                        + " 1".repeat(3000));
        assertLoadsUnchanged();
    }

    @Test
    void givenABloomFilterOfOverAThousandParts_whenDumped_thenItLoads() {
        call("BF.RESERVE k 0.01 1 EXPANSION 1");
        call("BF.MADD k" + numbers(4000));
        assertThat(call("BF.INFO k FILTERS").elements().getFirst().integer()).isGreaterThan(1000);
        assertLoadsUnchanged();
    }

    @Test
    void givenACuckooHeaderWithAnOddExpansion_whenAClientLoadsIt_thenItIsRefused() {
        call("CF.ADD k x");
        String header = call("CF.SCANDUMP k 0").strings().getLast();
        assertThat(
                        harness.call(
                                        client,
                                        "CF.LOADCHUNK",
                                        "odd",
                                        "1",
                                        header.substring(0, header.length() - 2) + "\3\0")
                                .string())
                .isEqualTo("Couldn't create filter!");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenATopKListAtTheSizeLimit_whenANameWouldExceedIt_thenOnlyALogAddsItAndItLoads() {
        assertThat(call("TOPK.RESERVE k 1 67108850 1 0.9").string()).isEqualTo("OK");
        assertThat(call("TOPK.ADD k " + "x".repeat(100)).isError()).isTrue();
        client.fromPrimary(true);
        assertThat(call("TOPK.ADD k " + "x".repeat(100)).isError()).isFalse();
        assertLoadsUnchanged();
    }

    @Test
    void givenOneItemThatAddsThousandsOfCuckooParts_whenDumped_thenItLoads() {
        call("CF.INSERT k CAPACITY 4 ITEMS" + " a".repeat(8000));
        assertThat(call("CF.COUNT k a").integer()).isGreaterThanOrEqualTo(8000);
        assertLoadsUnchanged();
    }
}
