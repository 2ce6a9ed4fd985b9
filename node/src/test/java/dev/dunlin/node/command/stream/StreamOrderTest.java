// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.sketch.Payloads;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The ids of a stream ascend, whatever XSETID and payloads do.
class StreamOrderTest {
    @AutoClose private final CommandHarness harness = new CommandHarness(false);
    private final Client client = harness.client();

    private Reply call(String line) {
        return harness.call(client, line.split(" "));
    }

    private List<String> ids(String command) {
        return call(command).elements().stream().map(entry -> entry.strings().getFirst()).toList();
    }

    private Reply restore(String command, String payload) {
        return harness.call(client, command, "copy", "0", payload, "REPLACE");
    }

    @Test
    void givenALastIdBelowDeletedEntries_whenEntriesAreAdded_thenRangesAndCopiesAreRight() {
        call("CONFIG SET stream-node-max-entries 3");
        var random = new Random(1);
        var model = new TreeSet<Integer>();
        for (int step = 0; step < 500; step++) {
            int id = model.isEmpty() ? 1 : model.last();
            call("XSETID k 1000000 MAXDELETEDID 0-1");
            call("XSETID k " + id);
            for (int i = random.nextInt(5); i >= 0; i--) {
                id += 1 + random.nextInt(9);
                assertThat(
                                call("XADD k "
                                                + id
                                                + " f"
                                                + id % 2
                                                + " "
                                                + "v".repeat(1 + id % 200))
                                        .isError())
                        .isFalse();
                model.add(id);
            }
            for (int i = random.nextInt(4); i > 0 && !model.isEmpty(); i--) {
                call("XDEL k " + model.pollLast());
            }
            if (random.nextInt(5) == 0) {
                call("XTRIM k MINID " + id);
                model.headSet(id).clear();
            }
            assertThat(ids("XRANGE k - " + id))
                    .isEqualTo(model.stream().map(each -> each + "-0").toList());
            assertThat(restore("RESTORE", call("DUMP k").string()).string()).isEqualTo("OK");
            assertThat(call("XRANGE copy - +")).isEqualTo(call("XRANGE k - +"));
        }
    }

    @Test
    void
            givenDamagedPayloads_whenAMigrationRestoresThem_thenTheyAreConsistentAndAClientIsRefused() {
        call("CONFIG SET stream-node-max-entries 4");
        call("CONFIG SET rdbcompression no");
        for (int i = 1; i < 30; i++) {
            call("XADD k " + 2 * i + " f" + i % 3 + " " + i);
        }
        call("XDEL k 4 16 18 58");
        int repaired = 0;
        for (String payload : Payloads.damaged(call("DUMP k").string(), 1)) {
            boolean refused = restore("RESTORE", payload).isError();
            if (!restore("RESTORE-ASKING", payload).isError()) {
                repaired += refused ? 1 : 0;
                List<String> all = ids("XRANGE copy - +");
                assertThat(all).hasSize((int) call("XLEN copy").integer()).hasSizeGreaterThan(20);
                all.forEach(
                        id -> assertThat(ids("XRANGE copy " + id + " " + id)).containsExactly(id));
                assertThat(restore("RESTORE", call("DUMP copy").string()).string()).isEqualTo("OK");
            }
        }
        assertThat(repaired).isPositive();
    }

    @Test
    void givenTheHighestCounters_whenEntriesAreAddedAndRead_thenTheyStayAndTheLogIsValid() {
        call("XADD k 1 f v");
        call("XSETID k 1 ENTRIESADDED " + Long.MAX_VALUE);
        call("XGROUP CREATE k early 1 ENTRIESREAD " + Long.MAX_VALUE);
        call("XADD k 2 f v");
        call("XREADGROUP GROUP early c STREAMS k >");
        call("XGROUP CREATE k late 0");
        assertThat(harness.takeLog())
                .contains(
                        "0: XGROUP SETID k early 2-0 ENTRIESREAD " + Long.MAX_VALUE,
                        "0: XGROUP CREATE k late 0");
    }

    private long entriesRead(String key) {
        List<Reply> group = call("XINFO GROUPS " + key).elements().getFirst().elements();
        return group.get(group.stream().map(Reply::string).toList().indexOf("entries-read") + 1)
                .integer();
    }

    @Test
    void givenAGroupThatHasCountedAllEntries_whenItReadsAnother_thenItsCountStays() {
        call("XADD k 1 f v");
        call("XADD k 2 f v");
        call("XGROUP CREATE k g 1 ENTRIESREAD 2");
        call("XREADGROUP GROUP g c STREAMS k >");
        assertThat(entriesRead("k")).isEqualTo(2);
    }

    @Test
    void givenGroups_whenFewerEntriesCountAsAdded_thenHigherCountsAreLoweredAlsoInTheLog() {
        call("XADD k 9 f v");
        call("XSETID k 9 ENTRIESADDED 6");
        call("XGROUP CREATE k ahead 9 ENTRIESREAD 6");
        call("XGROUP CREATE k behind 0 ENTRIESREAD 1");
        call("XGROUP CREATE k unknown 0");
        harness.takeLog();

        assertThat(call("XSETID k 9 ENTRIESADDED 2").string()).isEqualTo("OK");

        assertThat(entriesRead("k")).isEqualTo(2);
        assertThat(harness.takeLog())
                .containsSubsequence(
                        "0: XSETID k 9 ENTRIESADDED 2", "0: XGROUP SETID k ahead 9-0 ENTRIESREAD 2")
                .noneMatch(line -> line.contains("behind") || line.contains("unknown"));
    }

    @Test
    void givenAnEmptyNodeAndANegativeLagOfRelease130_whenRestored_thenBothAreGone() {
        // XADD k 1 to 6; XGROUP CREATE k g 0; XREADGROUP GROUP g c NOACK STREAMS k >; XDEL k 6;
        // XTRIM k MINID 6; XSETID k 6 ENTRIESADDED 2
        String hex =
                "13011000000000000000010000000000000000c337405413540000002300000106010101816602000103010020010381760204200a0001e0010a0002e0010a4022a0200004e001150005c00a00ff000600000006000201016706000600010163912718f9a2010000000a007645746e247f8084";
        String payload = new String(HexFormat.of().parseHex(hex), ISO_8859_1);

        assertThat(restore("RESTORE", payload).string()).isEqualTo("OK");

        assertThat(entriesRead("copy")).isEqualTo(2);
        assertThat(call("XINFO STREAM copy").toString()).contains("\"radix-tree-keys\", :0");
    }

    @Test
    void givenAnIdBelowTheLast_whenAStoredLogAddsIt_thenItTakesItsPlace() {
        call("XADD k 1 f v");
        call("XADD k 9 f v");
        assertThat(call("XADD k 5 f v").isError()).isTrue();
        client.fromPrimary(true);
        call("XADD k 5 f v");
        assertThat(call("XADD k 5 f v").isError()).isTrue();
        assertThat(ids("XRANGE k - +")).containsExactly("1-0", "5-0", "9-0");
    }
}
