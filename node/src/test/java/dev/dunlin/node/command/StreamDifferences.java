// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/// Where replies about streams may differ from those of redis-server 7.0.15, and why.
///
/// Redis 7.2 derives a consumer's activity ("active-time", "inactive") from its last attempt to read. It also creates a consumer
/// that reads or claims even if there is nothing for it, while 7.0 creates it only if there is. So ours may have consumers
/// without pending entries that 7.0 does not have.
final class StreamDifferences {
    /// Numbers above this are times, not counts.
    private static final long SOME_TIME_AGO_MS = 1_500_000_000_000L;

    private static final long CLOCK_MS = 2000;

    private static final String LIMIT_COUNTS =
            """
            local function field(map, name)
              for i = 1, #map, 2 do if map[i] == name then return map[i + 1] end end
            end
            for _, key in ipairs(ARGV) do
              if redis.call('TYPE', key).ok == 'stream' then
                local added = field(redis.call('XINFO', 'STREAM', key), 'entries-added')
                for _, group in ipairs(redis.call('XINFO', 'GROUPS', key)) do
                  if (field(group, 'entries-read') or 0) > added then
                    redis.call('XGROUP', 'SETID', key, field(group, 'name'), field(group, 'last-delivered-id'), 'ENTRIESREAD', string.format('%.0f', added))
                  end
                end
              end
            end
            """;

    private StreamDifferences() {}

    /// {@return the command, and if needed a second one that lowers `entries-read` to `entries-added` in its streams}
    ///
    /// Redis 8.8 and Valkey can leave a higher count, and Dunlin cannot. With the second command, the counts must be equal.
    static List<List<String>> withLimitedCounts(List<String> command) {
        if (!command.getFirst().matches("XSETID|XREADGROUP|XGROUP")) {
            return List.of(command);
        }
        List<String> script = new ArrayList<>(List.of("EVAL", LIMIT_COUNTS, "0"));
        script.addAll(command);
        return List.of(command, script);
    }

    /// {@return whether two replies to one command are equal, apart from known differences}
    static boolean acceptable(List<String> command, Reply ours, Reply theirs) {
        return switch (command.getFirst().toLowerCase(Locale.ROOT)) {
            case "xpending" -> samePending(ours, theirs);
            case "xgroup" ->
                    command.get(1).equalsIgnoreCase("createconsumer")
                            && ours.text().equals("0")
                            && theirs.text().equals("1");
            case "xinfo" -> acceptableInfo(command, ours, theirs);
            default -> false;
        };
    }

    /// The servers read their clocks one after the other, so entries are idle for somewhat different times.
    private static boolean samePending(Reply ours, Reply theirs) {
        if (ours.elements().size() != theirs.elements().size()) {
            return false;
        }
        for (int i = 0; i < ours.elements().size(); i++) {
            List<Reply> our = ours.elements().get(i).elements();
            List<Reply> their = theirs.elements().get(i).elements();
            boolean same =
                    our.size() == 4
                            && their.size() == 4
                            && our.get(0).equals(their.get(0))
                            && our.get(1).equals(their.get(1))
                            && Math.abs(our.get(2).integer() - their.get(2).integer()) < CLOCK_MS
                            && our.get(3).equals(their.get(3));
            if (!same) {
                return false;
            }
        }
        return true;
    }

    private static boolean acceptableInfo(List<String> command, Reply ours, Reply theirs) {
        return switch (command.get(1).toLowerCase(Locale.ROOT)) {
            case "stream" -> sameInfo(ours, theirs);
            case "groups" ->
                    without(ours, Set.of("consumers"))
                            .toString()
                            .equals(without(theirs, Set.of("consumers")).toString());
            case "consumers" -> consumers(ours).equals(consumers(theirs));
            default -> false;
        };
    }

    /// {@return whether two replies to XINFO differ only in the counters of groups that 7.0 gets wrong}
    ///
    /// 7.0 adds one to `entries-read` for each delivery, even if the group has skipped entries that were trimmed or deleted. Its `lag` is then wrong
    /// too. `redis-8.8-stream-lag.txt` has the right numbers.
    static boolean sameButMiscounted(List<String> command, Reply ours, Reply theirs) {
        if (ours.isError() || ours.type() != theirs.type()) {
            return false;
        }
        Set<String> counters = Set.of("entries-read", "lag");
        return acceptableInfo(command, without(ours, counters), without(theirs, counters));
    }

    /// {@return whether two replies to XINFO STREAM FULL describe copies of one stream}
    ///
    /// A group that is before the first entry has the stream's length as its `lag`. In 7.0 the trimmed entries count as well.
    static boolean sameCopy(Reply left, Reply right) {
        return asCopied(left).equals(asCopied(right));
    }

    /// A node copies neither an empty node nor a negative lag, because later releases of Redis refuse them.
    private static String asCopied(Reply stream) {
        return DataSetText.withPossibleCounts(
                plain(without(withoutLagAfterTrim(stream), Set.of("radix-tree-keys"))).toString());
    }

    private static Reply withoutLagAfterTrim(Reply stream) {
        if (stream.isError()) {
            return stream;
        }
        boolean empty = field(stream, "length").integer() == 0;
        Reply first = field(stream, "recorded-first-entry-id");
        Reply groups = field(stream, "groups");
        List<Reply> kept =
                groups.elements().stream()
                        .map(group ->
                                empty || isBefore(field(group, "last-delivered-id"), first)
                                        ? without(group, Set.of("lag"))
                                        : group)
                        .toList();
        List<Reply> fields = new ArrayList<>(without(stream, Set.of("groups")).elements());
        fields.add(new Reply(groups.type(), groups.text(), kept));
        return new Reply(stream.type(), stream.text(), fields);
    }

    private static boolean isBefore(Reply id, Reply other) {
        return Arrays.compareUnsigned(idParts(id), idParts(other)) < 0;
    }

    private static long[] idParts(Reply id) {
        return Arrays.stream(id.string().split("-", -1))
                .mapToLong(Long::parseUnsignedLong)
                .toArray();
    }

    /// {@return whether they differ only in what is known about deleted entries, and so in how far groups are behind}
    static boolean sameButLag(Reply ours, Reply theirs) {
        // They may keep an empty block.
        Set<String> counted =
                Set.of("entries-read", "lag", "max-deleted-entry-id", "radix-tree-keys");
        return plain(without(ours, counted))
                .toString()
                .equals(plain(without(theirs, counted)).toString());
    }

    /// {@return whether two replies to XINFO STREAM describe the same stream}
    private static boolean sameInfo(Reply ours, Reply theirs) {
        return plain(ours).toString().equals(plain(theirs).toString());
    }

    /// {@return a reply of Redis 8.8 to XINFO STREAM without the fields for XADD IDMP and XNACK that say nothing}
    ///
    /// @param ours keeps those of XADD IDMP if it has them
    static Reply withoutUnused(Reply reply, Reply ours) {
        Map<String, String> unused =
                Map.of(
                        "idmp-duration",
                        "100",
                        "idmp-maxsize",
                        "100",
                        "pids-tracked",
                        "0",
                        "iids-tracked",
                        "0",
                        "iids-added",
                        "0",
                        "iids-duplicates",
                        "0");
        boolean used =
                ours.elements().stream().anyMatch(field -> unused.containsKey(field.string()));
        return without(
                reply,
                (name, value) ->
                        value.text()
                                .equals(
                                        name.equals("nacked-count")
                                                ? "0"
                                                : used ? null : unused.get(name)));
    }

    /// {@return whether two replies to XREADGROUP CLAIM differ only in idle times, and only a little}
    static boolean sameClaims(Reply ours, Reply theirs) {
        List<Reply> our = ours.elements();
        List<Reply> their = theirs.elements();
        if (ours.type() != theirs.type() || our.isEmpty() || our.size() != their.size()) {
            return ours.equals(theirs);
        }
        for (int i = 0; i < our.size(); i++) {
            boolean isIdleTime =
                    our.size() == 4
                            && i == 2
                            && our.get(i).type() == ':'
                            && their.get(i).type() == ':';
            if (!(isIdleTime
                    ? Math.abs(our.get(i).integer() - their.get(i).integer()) < CLOCK_MS
                    : sameClaims(our.get(i), their.get(i)))) {
                return false;
            }
        }
        return true;
    }

    private static List<String> consumers(Reply reply) {
        return reply.elements().stream()
                .filter(consumer -> !field(consumer, "pending").text().equals("0"))
                .map(consumer -> without(consumer, Set.of("idle", "inactive")).toString())
                .toList();
    }

    private static Reply field(Reply map, String name) {
        for (int i = 0; i < map.elements().size(); i += 2) {
            if (map.elements().get(i).string().equals(name)) {
                return map.elements().get(i + 1);
            }
        }
        throw new AssertionError("no " + name + " in " + map);
    }

    /// {@return the reply without what differs between the servers: the nodes of Redis's radix tree, and times}
    private static Reply plain(Reply reply) {
        Reply kept = without(reply, Set.of("radix-tree-nodes", "active-time", "seen-time"));
        if (kept.type() == ':' && kept.integer() > SOME_TIME_AGO_MS) {
            return new Reply(':', "<time>", List.of());
        }
        List<Reply> elements = new ArrayList<>();
        for (int i = 0; i < kept.elements().size(); i++) {
            Reply element = kept.elements().get(i);
            boolean consumers = i > 0 && kept.elements().get(i - 1).string().equals("consumers");
            elements.add(plain(consumers ? busy(element) : element));
        }
        return new Reply(kept.type(), kept.text(), elements);
    }

    private static Reply busy(Reply consumers) {
        return new Reply(
                consumers.type(),
                consumers.text(),
                consumers.elements().stream()
                        .filter(consumer -> !field(consumer, "pel-count").text().equals("0"))
                        .toList());
    }

    /// {@return the reply without these fields of its maps}
    static Reply without(Reply reply, Set<String> fields) {
        return without(reply, (name, _) -> fields.contains(name));
    }

    private static Reply without(Reply reply, BiPredicate<String, Reply> fields) {
        if (reply.type() != '*' && reply.type() != '%') {
            return reply;
        }
        List<Reply> kept = new ArrayList<>();
        List<Reply> elements = reply.elements();
        for (int i = 0; i < elements.size(); i++) {
            if (elements.get(i).type() == '$'
                    && i + 1 < elements.size()
                    && fields.test(elements.get(i).string(), elements.get(i + 1))) {
                i++;
            } else {
                kept.add(without(elements.get(i), fields));
            }
        }
        return new Reply(reply.type(), reply.text(), kept);
    }
}
