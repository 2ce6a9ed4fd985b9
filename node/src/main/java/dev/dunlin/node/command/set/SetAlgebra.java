// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.collection.SetMember;
import dev.dunlin.store.value.collection.SetValue;
import java.util.Arrays;

/// What intersections, unions and differences have in common: where their sets come from, and where the results go.
///
/// Thread: the node's loop.
final class SetAlgebra {
    private SetAlgebra() {}

    /// Members picked from one set for a reply. They are collected first, because their number comes first in the reply.
    static final class Picked {
        private final SetValue set;
        private int[] places = new int[16];
        private int count;

        /// @param set a flyweight that nothing else may use until the reply is written
        Picked(SetValue set) {
            this.set = set;
        }

        void add(SetMember member) {
            if (count == places.length) {
                HeapRoom.require(2L * count * Integer.BYTES);
                places = Arrays.copyOf(places, count * 2);
            }
            places[count++] = member.place();
        }

        int count() {
            return count;
        }

        void reply(ReplyWriter reply) {
            reply.set(count);
            replyMembers(reply);
        }

        /// Writes the members after a header that the caller has written.
        void replyMembers(ReplyWriter reply) {
            for (int i = 0; i < count; i++) {
                SetCommands.reply(set.show(places[i]), reply);
            }
        }
    }

    /// {@return the entries of the sets that the arguments name, [CommandContext#MISSING] for each key that does not exist}
    ///
    /// @throws CommandException WRONGTYPE when any of the keys holds another type
    static int[] sources(CommandContext ctx, Args args, int first, int count) {
        int[] refs = new int[count];
        double members = 0;
        for (int i = 0; i < count; i++) {
            refs[i] = ctx.require(ctx.read(args, first + i), ValueKind::isSet);
            members +=
                    refs[i] == CommandContext.MISSING
                            ? 0
                            : ctx.values().otherSets().open(refs[i]).count();
        }
        WorkLimit.requireSteps(ctx, members);
        return refs;
    }

    /// {@return the sets that exist, each once, in the order in which they were named}
    static int[] distinct(int[] refs) {
        return Arrays.stream(refs)
                .filter(ref -> ref != CommandContext.MISSING)
                .distinct()
                .toArray();
    }

    static boolean anyMissing(int[] refs) {
        for (int ref : refs) {
            if (ref == CommandContext.MISSING) {
                return true;
            }
        }
        return false;
    }

    /// Sorts sets by size. Those of equal size stay in the order in which they were named.
    static void sortBySize(CommandContext ctx, int[] refs, int from, boolean ascending) {
        SetValue set = ctx.values().otherSets();
        long[] order = new long[refs.length - from];
        for (int i = 0; i < order.length; i++) {
            int ref = refs[from + i];
            long count = ref == CommandContext.MISSING ? 0 : set.open(ref).count();
            order[i] = (ascending ? count : -count) << Integer.SIZE | i;
        }
        Arrays.sort(order);
        int[] named = Arrays.copyOfRange(refs, from, refs.length);
        for (int i = 0; i < order.length; i++) {
            refs[from + i] = named[(int) order[i]];
        }
    }

    /// Completes a command whose result is a draft: replies with its members and discards it.
    static void reply(SetValue draft, ReplyWriter reply) {
        SetCommands.replyAll(draft, reply);
        draft.discard();
    }

    /// Completes a command whose result is a draft: stores it under the key in the first argument, in place of any old
    /// value, and replies with its size.
    static void store(CommandContext ctx, Args args, SetValue draft, ReplyWriter reply) {
        int count = draft.count();
        if (count == 0) {
            draft.discard();
            storeNothing(ctx, args, reply);
            return;
        }
        int old = ctx.write(args, 1);
        if (old != CommandContext.MISSING) {
            ctx.database().delete(args.slot(1), old, args.hash(1));
        }
        draft.attach(
                ctx.database(),
                args.slot(1),
                args.address(1),
                args.bytes(1),
                args.hash(1),
                Database.NO_EXPIRY);
        ctx.changed(args, 1);
        reply.integer(count);
    }

    /// Completes a command whose result is to be stored but is empty: deletes the key in the first argument,
    /// because there are no empty sets.
    static void storeNothing(CommandContext ctx, Args args, ReplyWriter reply) {
        ctx.deleteTarget(args, 1);
        reply.integer(0);
    }
}
