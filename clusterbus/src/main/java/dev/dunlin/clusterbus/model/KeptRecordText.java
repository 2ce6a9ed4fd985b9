// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The text form of a [KeptRecord], in nodes.conf and on the cluster bus: one line of `name=value` fields.
///
/// ```
/// shard=ID promised=4 written=1 term=4 version=9 lossless=1 primary=ID members=ID:17,ID:42 min-copies=1 keepers=ID,ID,ID next-keepers=
///     slots=0-5460,7000 transfers=GIVEN:8:ID:31:10-20,25;OFFERED:9:ID:0:30 losses=0
/// ```
///
/// Without a record, the line ends after `written`. Unknown fields are skipped.
public final class KeptRecordText {
    private static final int TRANSFER_FIELDS = 5;

    /// Sums of terms and versions cannot overflow below this.
    private static final long NUMBER_MAX = Long.MAX_VALUE / 4;

    private final Map<String, String> fields = new HashMap<>();

    private KeptRecordText(String text) {
        for (String field : text.split(" ", -1)) {
            int equals = field.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("a field has no value: " + field);
            }
            fields.put(field.substring(0, equals), field.substring(equals + 1));
        }
    }

    public static String format(KeptRecord kept) {
        String head =
                "shard="
                        + kept.shard()
                        + " promised="
                        + kept.promisedTerm()
                        + " written="
                        + (kept.written() ? 1 : 0);
        ShardRecord record = kept.record();
        if (record == null) {
            return head;
        }
        return head
                + " term="
                + record.term()
                + " version="
                + record.version()
                + " lossless="
                + (record.lossless() ? 1 : 0)
                + " primary="
                + record.primary()
                + " members="
                + join(record.members())
                + " min-copies="
                + record.copiesMin()
                + " keepers="
                + join(record.keepers())
                + " next-keepers="
                + join(record.nextKeepers())
                + " slots="
                + join(record.slots().ranges())
                + " transfers="
                + record.transfers().stream()
                        .map(KeptRecordText::format)
                        .collect(Collectors.joining(";"))
                + " losses="
                + record.lossesAccepted();
    }

    private static String format(SlotTransfer transfer) {
        return transfer.stage()
                + ":"
                + transfer.id()
                + ":"
                + transfer.peer()
                + ":"
                + transfer.peerVersion()
                + ":"
                + join(transfer.slots().ranges());
    }

    private static String join(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    /// @throws IllegalArgumentException when `text` is not a kept record
    public static KeptRecord parse(String text) {
        return new KeptRecordText(text).kept();
    }

    private KeptRecord kept() {
        var shard = new ShardId(field("shard"));
        ShardRecord record = fields.containsKey("term") ? record(shard) : null;
        return new KeptRecord(
                shard, number(field("promised")), record, number(field("written")) != 0);
    }

    private ShardRecord record(ShardId shard) {
        List<NodeId> keepers = list("keepers", ",", NodeId::new);
        if (keepers.isEmpty()) {
            throw new IllegalArgumentException("a record has no keepers");
        }
        return new ShardRecord(
                shard,
                number(field("term")),
                number(field("version")),
                number(field("lossless")) != 0,
                new NodeId(field("primary")),
                list("members", ",", Member::parse),
                Integer.parseInt(field("min-copies")),
                keepers,
                list("next-keepers", ",", NodeId::new),
                slots(field("slots")),
                list("transfers", ";", KeptRecordText::transfer),
                number(field("losses")));
    }

    private static SlotTransfer transfer(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != TRANSFER_FIELDS) {
            throw new IllegalArgumentException("not a slot transfer: " + text);
        }
        return new SlotTransfer(
                SlotTransfer.Stage.valueOf(parts[0]),
                number(parts[1]),
                new ShardId(parts[2]),
                slots(parts[4]),
                number(parts[3]));
    }

    private static SlotSet slots(String text) {
        return SlotSet.parse(text.replace(',', ' '));
    }

    private static long number(String text) {
        long number = Long.parseLong(text);
        if (number < 0 || number > NUMBER_MAX) {
            throw new IllegalArgumentException("a number is out of range: " + text);
        }
        return number;
    }

    private <T> List<T> list(String name, String separator, Function<String, T> parser) {
        String text = field(name);
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(separator, -1)).map(parser).toList();
    }

    private String field(String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("a field is missing: " + name);
        }
        return value;
    }
}
