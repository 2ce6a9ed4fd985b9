// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;

/// Reads slots from the arguments of a command, with the errors of Redis.
final class SlotArguments {
    private SlotArguments() {}

    static int slot(Args args, int at) {
        return args.intAt(at, 0, Slot.COUNT - 1, RespError.INVALID_SLOT);
    }

    /// {@return the range whose first slot is at `at`, and whose last slot follows it}
    static SlotRange range(Args args, int at) {
        int first = slot(args, at);
        int last = slot(args, at + 1);
        if (first > last) {
            throw new CommandException(
                    RespError.of(
                            "ERR start slot number "
                                    + first
                                    + " is greater than end slot number "
                                    + last));
        }
        return new SlotRange(first, last);
    }

    /// {@return the slots of the ranges from `from` to the last argument, which must not overlap}
    static SlotSet distinct(Args args, int from) {
        var slots = SlotSet.builder();
        for (int at = from; at < args.count(); at += 2) {
            SlotRange range = range(args, at);
            for (int slot = range.first(); slot <= range.last(); slot++) {
                if (slots.contains(slot)) {
                    throw new CommandException(
                            RespError.of("ERR Slot " + slot + " specified multiple times"));
                }
                slots.add(slot);
            }
        }
        return slots.build();
    }
}
