// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// The keys of the slots that a trial moves: strings that stay as they are, and a list in each slot that clients append to. The first list is
/// long enough to be sent in pieces.
///
/// Thread: any.
final class TrialData {
    static final int SLOTS = 16;
    static final int MAXMEMORY_BYTES = 6 << 20;
    private static final int STRINGS = 160;
    private static final int LONG_LIST_ELEMENTS = 300;
    private static final int VALUE_BYTES = 2000;
    private static final int BALLAST_BYTES = 32 << 10;

    private final List<String> tags = Operator.tags(SLOTS);
    private final String value = Cargo.text(VALUE_BYTES, new SplittableRandom(1));

    String list(int number) {
        return tags.get(number % SLOTS) + "list";
    }

    private String string(int number) {
        return tags.get(number % SLOTS) + number;
    }

    void load(Operator source) {
        source.orderAll(STRINGS, i -> new String[] {"SET", string(i), value + i});
        source.orderAll(LONG_LIST_ELEMENTS, _ -> new String[] {"RPUSH", list(0), value});
    }

    /// Fills a node beyond its limit with keys that it may evict.
    ///
    /// @param ownTag of a slot that stays
    /// @param hasSlots whether a quarter of the keys go into the slots that move
    void loadBallast(Operator node, String ownTag, boolean hasSlots) {
        String ballast = "b".repeat(BALLAST_BYTES);
        node.orderAll(
                MAXMEMORY_BYTES / BALLAST_BYTES,
                i ->
                        new String[] {
                            "SET",
                            (hasSlots && i % 4 == 0 ? tags.get(i / 4 % SLOTS) : ownTag)
                                    + "ballast"
                                    + i,
                            ballast,
                            "EX",
                            "3600"
                        });
    }

    /// Writes to one node, whatever its role, so that two nodes that serve the same slot do not go unnoticed.
    void write(
            Cluster cluster,
            ChaosNode node,
            Appends appends,
            WritePace pace,
            BooleanSupplier stopped) {
        try (var client =
                new RawRespClient(
                        node.address(),
                        cluster.target().clientAddress(NodeProbe.GROUP),
                        Duration.ofSeconds(4))) {
            boolean refused = false;
            for (int i = 0; !stopped.getAsBoolean(); i++) {
                String element = node.name() + "-" + i;
                Appends.Fate fate =
                        switch (client.invoke("RPUSH", list(i % 3 == 0 ? 0 : i), element)) {
                            case Outcome.Fail _ -> Appends.Fate.REFUSED;
                            case Outcome.Info _ -> Appends.Fate.UNKNOWN;
                            case Outcome.Ok _ ->
                                    client.invoke("WAIT", "1", "50")
                                                    .equals(new Outcome.Ok(new Reply.Int(1)))
                                            ? Appends.Fate.REPLICATED
                                            : Appends.Fate.ACKNOWLEDGED;
                        };
                appends.add(element, node.name(), fate);
                if (refused != (fate == Appends.Fate.REFUSED)) {
                    refused = !refused;
                    pace.hasten();
                }
                pace.await();
            }
        }
    }

    /// {@return the elements of all lists}
    List<String> elements(Operator node) {
        return IntStream.range(0, SLOTS)
                .boxed()
                .flatMap(i -> node.list("LRANGE", list(i), "0", "-1").stream())
                .map(Reply::asText)
                .toList();
    }

    /// {@return whether the node has all that was loaded}
    boolean isWhole(Operator node, List<String> elements) {
        return Collections.frequency(elements, value) == LONG_LIST_ELEMENTS
                && IntStream.range(0, STRINGS)
                        .allMatch(i -> node.order("GET", string(i)).asText().equals(value + i));
    }

    static long keys(Operator node) {
        return IntStream.range(0, SLOTS)
                .mapToLong(
                        slot -> node.number("CLUSTER", "COUNTKEYSINSLOT", Integer.toString(slot)))
                .sum();
    }
}
