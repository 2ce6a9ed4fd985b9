// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.observe.SlotCounters;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/// CLUSTER SLOT-STATS and CLUSTER SLOT-LOAD, which report the keys, the load and the memory of each slot of this node's shard.
///
/// Thread: handlers run on the node's loop.
final class SlotStats {
    private static final RespError REPEATED =
            RespError.of("ERR Multiple filters of the same type are disallowed.");
    private static final RespError UNKNOWN_METRIC =
            RespError.of("ERR Unrecognized sort metric for ORDERBY.");
    private static final RespError BAD_LIMIT =
            RespError.of("ERR Limit has to lie in between 1 and 16384 (maximum number of slots).");
    private static final RespError UNKNOWN =
            RespError.of(
                    "ERR unknown subcommand or wrong number of arguments for 'slot-stats'. Try CLUSTER"
                            + " HELP.");

    /// A number for each slot.
    private record Metric(String name, IntToLongFunction value) {}

    private SlotStats() {}

    /// `SLOT-STATS SLOTSRANGE first last`, or `SLOT-STATS ORDERBY metric [LIMIT count] [ASC | DESC]`
    static void slotStats(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean isRange = args.is(2, "slotsrange") && args.count() == 5;
        CommandException.check(isRange || args.is(2, "orderby"), UNKNOWN);
        SlotSet chosen = isRange ? owned(ctx).intersect(range(args)) : owned(ctx);
        List<String> enabled = ctx.services().settings().get(Directives.CLUSTER_SLOT_STATS);
        SlotMemory memory =
                SlotMemory.measure(ctx, enabled.contains("mem") ? chosen : SlotSet.EMPTY);
        if (memory == null) {
            return;
        }
        List<Metric> metrics = metrics(ctx, enabled, memory);
        int[] slots = isRange ? inOrder(chosen) : ordered(args, inOrder(chosen), metrics);
        reply.array(slots.length);
        for (int slot : slots) {
            reply.array(2);
            reply.integer(slot);
            reply.map(metrics.size());
            for (Metric metric : metrics) {
                reply.bulk(metric.name());
                reply.integer(metric.value().applyAsLong(slot));
            }
        }
    }

    /// `SLOT-LOAD [MEMORY]` turns counting on for a minute. For each slot that has keys or has had commands, it replies with the slot,
    /// its commands, microseconds, bytes in, bytes out, keys, and bytes of memory. The last is 0 without `MEMORY`.
    static void slotLoad(CommandContext ctx, Args args, ReplyWriter reply) {
        SlotSet owned = owned(ctx);
        boolean withMemory = args.count() == 3 && args.is(2, "memory");
        CommandException.check(args.count() == 2 || withMemory, RespError.SYNTAX);
        SlotMemory memory = SlotMemory.measure(ctx, withMemory ? owned : SlotSet.EMPTY);
        if (memory == null) {
            return;
        }
        SlotCounters load = ctx.services().observation().slotCounters();
        load.request(ctx.steadyMs());
        int[] slots =
                IntStream.of(inOrder(owned))
                        .filter(slot ->
                                ctx.keyspace().slotSize(slot) > 0
                                        || load.get(slot, SlotCounters.Counter.COMMANDS) > 0)
                        .toArray();
        reply.array(slots.length);
        for (int slot : slots) {
            reply.array(7);
            reply.integer(slot);
            reply.integer(load.get(slot, SlotCounters.Counter.COMMANDS));
            reply.integer(load.get(slot, SlotCounters.Counter.NANOSECONDS) / 1000);
            reply.integer(load.get(slot, SlotCounters.Counter.BYTES_IN));
            reply.integer(load.get(slot, SlotCounters.Counter.BYTES_OUT));
            reply.integer(ctx.keyspace().slotSize(slot));
            reply.integer(memory.bytes(slot));
        }
    }

    private static SlotSet owned(CommandContext ctx) {
        return ClusterCommands.member(ctx).view().myShardSlots();
    }

    private static int[] inOrder(SlotSet slots) {
        return IntStream.range(0, Slot.COUNT).filter(slots::contains).toArray();
    }

    /// {@return the metrics that `cluster-slot-stats-enabled` selects}
    private static List<Metric> metrics(
            CommandContext ctx, List<String> enabled, SlotMemory memory) {
        SlotCounters load = ctx.services().observation().slotCounters();
        var metrics = new ArrayList<Metric>();
        metrics.add(new Metric("key-count", ctx.keyspace()::slotSize));
        if (enabled.contains("mem")) {
            metrics.add(new Metric("memory-bytes", memory::bytes));
        }
        if (enabled.contains("cpu")) {
            metrics.add(
                    new Metric(
                            "cpu-usec",
                            slot -> load.get(slot, SlotCounters.Counter.NANOSECONDS) / 1000));
        }
        if (enabled.contains("net")) {
            metrics.add(
                    new Metric(
                            "network-bytes-in",
                            slot -> load.get(slot, SlotCounters.Counter.BYTES_IN)));
            metrics.add(
                    new Metric(
                            "network-bytes-out",
                            slot -> load.get(slot, SlotCounters.Counter.BYTES_OUT)));
        }
        return metrics;
    }

    private static SlotSet range(Args args) {
        int first = args.intAt(3, 0, Slot.COUNT - 1, RespError.INVALID_SLOT);
        int last = args.intAt(4, 0, Slot.COUNT - 1, RespError.INVALID_SLOT);
        if (first > last) {
            throw new CommandException(
                    RespError.of(
                            "ERR Start slot number "
                                    + first
                                    + " is greater than end slot number "
                                    + last));
        }
        return SlotSet.of(new SlotRange(first, last));
    }

    private static int[] ordered(Args args, int[] slots, List<Metric> metrics) {
        Metric metric =
                metrics.stream()
                        .filter(each -> args.is(3, each.name()))
                        .findFirst()
                        .orElseThrow(() -> new CommandException(UNKNOWN_METRIC));
        long limit = Slot.COUNT;
        boolean ascending = false;
        boolean limitGiven = false;
        boolean orderGiven = false;
        for (int i = 4; i < args.count(); i++) {
            if (args.is(i, "limit") && i + 1 < args.count()) {
                limit = args.intAt(++i, 1, Slot.COUNT, BAD_LIMIT);
                CommandException.check(!limitGiven, REPEATED);
                limitGiven = true;
            } else if (args.is(i, "asc") || args.is(i, "desc")) {
                ascending = args.is(i, "asc");
                CommandException.check(!orderGiven, REPEATED);
                orderGiven = true;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        long[] values = new long[Slot.COUNT];
        for (int slot : slots) {
            values[slot] = metric.value().applyAsLong(slot);
        }
        Comparator<Integer> byValue = Comparator.comparingLong(slot -> values[slot]);
        return IntStream.of(slots)
                .boxed()
                .sorted(ascending ? byValue : byValue.reversed())
                .limit(limit)
                .mapToInt(Integer::intValue)
                .toArray();
    }
}
