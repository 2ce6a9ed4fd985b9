// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.once;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptMark;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node that gets the writes of another cluster, as a standby or from a backup.
class ReceiptsOfCopiesTest {
    private static final String STANDBY = "p,standby,1,false";
    private static final String PROMOTE = "STANDBY ROLE " + STANDBY + " p,active,2,true";

    /// The slots of the keys `a` and `b`.
    private static final int A = 15495;

    private static final int B = 3300;

    private final long madeMs = System.currentTimeMillis();
    private final String inSession = "ONCE SEQ s:1:" + madeMs + " INCR a";

    @AutoClose final Opened<Node> nodes = new Opened<>();
    @TempDir Path dir;

    private Node start() throws Exception {
        Node node = TestNodes.withAllSlots(dir, "appendonly yes");
        nodes.add(node);
        return node;
    }

    private Node standby() throws Exception {
        Node node = start();
        assertThat(line(node, "STANDBY ROLE ,none,0,false " + STANDBY)).isEqualTo("+OK");
        return node;
    }

    /// Sends a batch with `INCR a` and these marks.
    private static String apply(Node node, String version, String... marks) {
        String stored = line(node, "CHANGEFEED STATE").replaceFirst("(?s).*\n([^|]*).*", "$1");
        List<String> words = new ArrayList<>(List.of("STANDBY", "APPLY", STANDBY, stored));
        words.addAll(List.of("0-16383", version + "|0-16383,1,,", "0", "2", "INCR", "a"));
        for (String mark : marks) {
            words.addAll(List.of("0", "3", "REPLCONF", "capa", mark));
        }
        return ask(node, words.toArray(String[]::new));
    }

    private static String word(ReceiptMark mark) {
        return new String(mark.command().getLast(), ISO_8859_1);
    }

    private String put(String ownId, int slot) {
        RequestId id = RequestId.own("default", ownId, slot, 0);
        return word(
                new ReceiptMark.Put(
                        ReceiptRules.receipt(
                                id, Receipt.Outcome.RAN, Receipt.NO_REPLY, madeMs, 600_000)));
    }

    @Test
    void givenAFollowerWithoutReceipts_whenALaterOneFollowsAndItIsPromoted_thenNoRepeatRuns()
            throws Exception {
        Node node = standby();
        assertThat(apply(node, "old-1")).isEqualTo("+OK");
        assertThat(apply(node, "new-1-r")).isEqualTo("+OK");

        line(node, PROMOTE);

        assertThat(line(node, inSession)).startsWith("-RECEIPTGONE");
        assertThat(line(node, "ONCE ID pay INCR a")).startsWith("-NORECEIPTS");
        assertThat(line(node, "ONCE ID pay FETCH INCR a")).startsWith("-NORECEIPTS");
        line(node, "RECEIPTS FLUSH");
        assertThat(line(node, "ONCE ID pay INCR a")).isEqualTo(":3");
    }

    @Test
    void givenAPromotionAfterABatchWithoutReceipts_whenTheLogIsLoaded_thenNoRepeatRuns()
            throws Exception {
        try (Node node = TestNodes.withAllSlots(dir, "appendonly yes")) {
            line(node, "STANDBY ROLE ,none,0,false " + STANDBY);
            apply(node, "old-1");
            line(node, PROMOTE);
        }

        Node node = TestNodes.clustered(dir, "appendonly yes");
        nodes.add(node);
        Await.until("it serves", () -> line(node, "INCR b").equals(":1"));

        assertThat(line(node, inSession)).startsWith("-RECEIPTGONE");
        assertThat(line(node, "ONCE ID pay INCR a")).startsWith("-NORECEIPTS");
    }

    @Test
    void givenAFollowerWithReceipts_whenItFlushesSomeSlots_thenOnlyTheirIdsCountAsNew()
            throws Exception {
        Node node = standby();
        apply(node, "new-1-r", put("pay", A), put("pay", B));
        apply(node, "new-2-r", word(new ReceiptMark.Flush(madeMs, SlotSet.of(B))));

        line(node, PROMOTE);

        assertThat(line(node, "ONCE ID pay INCR a")).startsWith("-IDREUSED");
        assertThat(line(node, "ONCE ID pay INCR b")).isEqualTo(":1");
        assertThat(line(node, inSession)).isEqualTo(":3");
    }

    @ParameterizedTest
    @CsvSource({"change-feed:", "dunlin-receipt:short", "dunlin-receipt-flush:1"})
    void givenAnotherOrADamagedMark_whenInABatch_thenNothingIsApplied(String mark)
            throws Exception {
        Node node = standby();

        assertThat(apply(node, "new-1-r", put("pay", A), mark)).isEqualTo("-ERR syntax error");

        assertThat(info(node, "receipts")).isEqualTo("0");
        assertThat(line(node, "DBSIZE")).isEqualTo(":0");
    }

    @ParameterizedTest
    @CsvSource({"0-16383, -RECEIPTGONE", "15495, :1"})
    void givenSlotsThatWereHeldForABackup_whenARequestIsRepeated_thenItIsRefusedThere(
            String slots, String inOtherSlot) throws Exception {
        Node node = start();

        ask(node, "CLUSTER", "DURABILITY", "HOLD-SLOTS", "1", slots);
        ask(node, "CLUSTER", "DURABILITY", "HOLD-SLOTS", "1", "");

        assertThat(line(node, inSession)).startsWith("-RECEIPTGONE");
        assertThat(line(node, "ONCE SEQ t:1:" + madeMs + " INCR b")).startsWith(inOtherSlot);
    }
}
