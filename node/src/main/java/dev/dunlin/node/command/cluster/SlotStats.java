// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.clusterbus.model.Slot;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.Comparator;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/// CLUSTER SLOT-STATS: how many keys the slots of this node have.
///
/// `SLOTSRANGE first last`, or `ORDERBY key-count [LIMIT count] [ASC | DESC]`
///
/// @param owns whether this node has a slot
/// @param keys how many keys a slot has
record SlotStats(IntPredicate owns, IntUnaryOperator keys) {
    private static final RespError UNKNOWN_METRIC =
            RespError.of("ERR Unrecognized sort metric for ORDERBY.");
    private static final RespError BAD_LIMIT =
            RespError.of("ERR Limit has to lie in between 1 and 16384 (maximum number of slots).");
    private static final RespError UNKNOWN =
            RespError.of(
                    "ERR unknown subcommand or wrong number of arguments for 'slot-stats'. Try CLUSTER"
                            + " HELP.");

    void write(Args args, ReplyWriter reply) {
        if (args.is(2, "slotsrange") && args.count() == 5) {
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
            write(IntStream.rangeClosed(first, last).filter(owns).toArray(), reply);
        } else if (args.is(2, "orderby")) {
            write(ordered(args), reply);
        } else {
            throw new CommandException(UNKNOWN);
        }
    }

    private int[] ordered(Args args) {
        if (!args.is(3, "key-count")) {
            throw new CommandException(UNKNOWN_METRIC);
        }
        long limit = Slot.COUNT;
        boolean ascending = false;
        boolean limitGiven = false;
        boolean orderGiven = false;
        for (int i = 4; i < args.count(); i++) {
            boolean order = args.is(i, "asc") || args.is(i, "desc");
            if (args.is(i, "limit") && i + 1 < args.count() && !limitGiven) {
                limit = args.intAt(++i, 1, Slot.COUNT, BAD_LIMIT);
                limitGiven = true;
            } else if (order && !orderGiven) {
                ascending = args.is(i, "asc");
                orderGiven = true;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        Comparator<Integer> byKeys = Comparator.comparingInt(keys::applyAsInt);
        return IntStream.range(0, Slot.COUNT)
                .filter(owns)
                .boxed()
                .sorted(ascending ? byKeys : byKeys.reversed())
                .limit(limit)
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private void write(int[] slots, ReplyWriter reply) {
        reply.array(slots.length);
        for (int slot : slots) {
            reply.array(2);
            reply.integer(slot);
            reply.map(1);
            reply.bulk("key-count");
            reply.integer(keys.applyAsInt(slot));
        }
    }
}
