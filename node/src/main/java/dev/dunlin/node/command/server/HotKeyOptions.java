// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.observe.HotKeySession;
import dev.dunlin.node.resp.RespError;
import java.util.Locale;
import java.util.stream.IntStream;

/// Parses the arguments of HOTKEYS START.
final class HotKeyOptions {
    private static final int COUNT_DEFAULT = 10;
    private static final int COUNT_MAX = 64;
    private static final int SECONDS_MAX = 1_000_000;

    private HotKeyOptions() {}

    static HotKeySession.Options parse(CommandContext ctx, Args args) {
        require(args.count() >= 4 && args.is(2, "metrics"), "METRICS parameter is required");
        int end = 4 + args.intAt(3, 1, 2, error("METRICS count must be > 0 and <= 2"));
        require(
                end <= args.count(),
                "METRICS count does not match number of metric types provided");
        boolean cpu = hasMetric(args, end, "cpu");
        boolean net = hasMetric(args, end, "net");
        require(cpu || net, "METRICS no valid metrics passed. Supported: CPU|NET");
        int count = COUNT_DEFAULT;
        long seconds = 0;
        int ratio = 1;
        SlotSet slots = SlotSet.EMPTY;
        for (int i = end; i < args.count(); i += 2) {
            CommandException.check(i + 1 < args.count(), RespError.SYNTAX);
            if (args.is(i, "count")) {
                count =
                        args.intAt(
                                i + 1,
                                1,
                                COUNT_MAX,
                                error("COUNT must be between 1 and " + COUNT_MAX));
            } else if (args.is(i, "duration")) {
                seconds =
                        args.intAt(
                                i + 1,
                                1,
                                SECONDS_MAX,
                                error("DURATION must be between 1 and " + SECONDS_MAX));
            } else if (args.is(i, "sample")) {
                ratio =
                        args.intAt(
                                i + 1,
                                1,
                                Integer.MAX_VALUE,
                                error("SAMPLE ratio must be positive"));
            } else if (args.is(i, "slots")) {
                require(
                        ctx.services().clusterEnabled(),
                        "SLOTS parameter cannot be used in non-cluster mode");
                require(slots.isEmpty(), "SLOTS parameter already specified");
                slots = slots(args, i + 1, served(ctx));
                i += slots.count();
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        return new HotKeySession.Options(cpu, net, count, seconds * 1000, ratio, slots);
    }

    /// {@return the slots of this node's shard; all slots outside a cluster}
    static SlotSet served(CommandContext ctx) {
        ClusterMember member = ctx.services().cluster();
        return member == null ? SlotSet.ALL : member.view().myShardSlots();
    }

    private static boolean hasMetric(Args args, int end, String metric) {
        long times = IntStream.range(4, end).filter(i -> args.is(i, metric)).count();
        require(
                times < 2,
                "METRICS " + metric.toUpperCase(Locale.ROOT) + " defined more than once!");
        return times == 1;
    }

    private static SlotSet slots(Args args, int countAt, SlotSet served) {
        int count =
                args.intAt(
                        countAt,
                        1,
                        Slot.COUNT,
                        error("SLOTS count must be between 1 and " + Slot.COUNT));
        require(countAt + count < args.count(), "not enough slot numbers provided");
        var slots = SlotSet.builder();
        for (int i = 1; i <= count; i++) {
            int slot = args.intAt(countAt + i, 0, Slot.COUNT - 1, RespError.INVALID_SLOT);
            require(served.contains(slot), "slot " + slot + " not handled by this node");
            slots.add(slot);
        }
        SlotSet selected = slots.build();
        require(selected.count() == count, "duplicate slot number");
        return selected;
    }

    private static void require(boolean holds, String text) {
        if (!holds) {
            throw new CommandException(error(text));
        }
    }

    private static RespError error(String text) {
        return RespError.of("ERR " + text);
    }
}
