// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Numbers near the limits of their types neither wrap around nor keep a command running.
class LargeNumbersTest {
    @AutoClose private final CommandHarness harness = new CommandHarness(false);
    private final Client client = harness.client();

    private Reply call(String line) {
        return harness.call(client, line.split(" "));
    }

    @Test
    void givenAFieldNumberThatOverflows_whenBitfieldRuns_thenItIsRefusedAsInRedis810() {
        for (String number : List.of("#2305843009213693952", "#-2305843009213693952")) {
            assertThat(call("BITFIELD k SET u8 " + number + " 65").text())
                    .isEqualTo("ERR bit offset is not an integer or out of range");
        }
    }

    @Test
    void givenTheHighestCountOrEffort_whenVectorsAreSearched_thenAllAreFound() {
        for (int i = 0; i < 20; i++) {
            call("VADD k VALUES 2 1 " + i + " e" + i);
        }
        assertThat(call("VSIM k ELE e0 COUNT " + Long.MAX_VALUE).elements()).hasSize(20);
        assertThat(call("VSIM k ELE e0 COUNT 20 EF " + Long.MAX_VALUE).elements()).hasSize(20);
    }

    @Test
    void givenEndlessRepetitions_whenVectorsAreDrawn_thenTheCountIsRefused() {
        call("VADD k VALUES 2 1 1 e");
        assertThat(call("VRANDMEMBER k -1000000000000").text())
                .isEqualTo("ERR value is out of range");
    }

    @Test
    void givenTheLongestTtl_whenAKeyIsRestored_thenItStays() {
        call("SET k v");
        harness.call(
                client, "RESTORE", "k", "" + Long.MAX_VALUE, call("DUMP k").string(), "REPLACE");
        assertThat(call("PEXPIRETIME k").integer()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void givenTheHighestCount_whenALeaderIsCountedAgain_thenItKeepsThatCount() {
        call("TOPK.RESERVE k 1 1 1 0.9");
        call("TOPK.INCRBY k" + " a 100000".repeat(43_000));
        assertThat(call("TOPK.COUNT k a").strings()).containsExactly("4294967295");
    }

    @Test
    void givenManyMembersAndManyKeys_whenSubtracted_thenOnlyKeysThatExistCountAsWork() {
        call(
                "SADD k"
                        + IntStream.range(0, 50_000)
                                .mapToObj(i -> " " + i)
                                .collect(Collectors.joining()));
        call("SADD one x");
        assertThat(call("SDIFFSTORE to k" + " none".repeat(50_000)).integer()).isEqualTo(50_000);
        assertThat(call("ZDIFFSTORE to 50001 k" + " none".repeat(50_000)).integer())
                .isEqualTo(50_000);
        assertThat(call("ZDIFFSTORE to 50001 k" + " one".repeat(50_000)).integer())
                .isEqualTo(50_000);
        assertThat(call("ZDIFF 50001 one" + " k".repeat(50_000)).text()).contains("too long");
    }

    @Test
    void givenVectorsThatAllHaveTheHighestId_whenLoaded_thenEachGetsItsOwn() {
        var hex = new StringBuilder("0781bde72da2bb1eb400" + "0201020302010200");
        for (int name = 1; name <= 3; name++) {
            hex.append(
                    "05016"
                            + name
                            + "05017f"
                            + "0205"
                            + "02817fffffffffffffff"
                            + "0200020002080200");
        }
        // A primary's payload needs no checksum.
        hex.append("00" + "0a00" + "00".repeat(8));
        client.fromPrimary(true);
        harness.call(
                client, "RESTORE", "k", "0", new String(HexFormat.of().parseHex(hex), ISO_8859_1));
        assertThat(call("VCARD k").integer()).isEqualTo(3);
    }

    @Test
    void givenOneVectorWithALargeMatrix_whenItIsWritten_thenItStaysOutOfTheClientsBuffers() {
        call("VADD k REDUCE 512 VALUES 1024" + " 1".repeat(1024) + " e");
        int ref = harness.keyspace.database(0).random(new Random(1));
        assertThat(SlicedDump.isLong(harness.keyspace, ref)).isTrue();
    }
}
