// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parsed arguments of SORT: `SORT key [BY pattern] [LIMIT start count] [GET pattern ...] [ASC|DESC] [ALPHA] [STORE target]`.
///
/// @param by where to find the weights, null to sort by the elements themselves
/// @param sorts false if BY has no star, because then all elements have the same weight
/// @param count how many elements LIMIT leaves, negative for all
/// @param storeArgument index of the argument with the target of STORE, 0 for none
record SortRequest(
        @Nullable SortPattern by,
        boolean sorts,
        boolean descending,
        boolean alphabetic,
        long start,
        long count,
        List<SortPattern> gets,
        int storeArgument) {
    private static final RespError BY_IN_CLUSTER =
            RespError.of("ERR BY option of SORT denied in Cluster mode.");
    private static final RespError GET_IN_CLUSTER =
            RespError.of("ERR GET option of SORT denied in Cluster mode.");

    static SortRequest parse(CommandContext ctx, Args args, boolean mayStore) {

        SortPattern by = null;
        boolean sorts = true;
        boolean descending = false;
        boolean alphabetic = false;
        long start = 0;
        long count = -1;
        List<SortPattern> gets = new ArrayList<>();
        int store = 0;
        for (int i = 2; i < args.count(); i++) {
            int left = args.count() - i - 1;
            if (args.is(i, "asc")) {
                descending = false;
            } else if (args.is(i, "desc")) {
                descending = true;
            } else if (args.is(i, "alpha")) {
                alphabetic = true;
            } else if (args.is(i, "limit") && left >= 2) {
                start = args.longAt(i + 1);
                count = args.longAt(i + 2);
                i += 2;
            } else if (mayStore && args.is(i, "store") && left >= 1) {
                store = ++i;
            } else if (args.is(i, "by") && left >= 1) {
                by = new SortPattern(args.copy(++i));
                if (!by.hasStar()) {
                    sorts = false;
                } else if (!ctx.claimAllSlots()) {
                    throw new CommandException(BY_IN_CLUSTER);
                } else {
                    requireAllKeys(ctx, args, "BY");
                }
            } else if (args.is(i, "get") && left >= 1) {
                if (!ctx.claimAllSlots()) {
                    throw new CommandException(GET_IN_CLUSTER);
                }
                requireAllKeys(ctx, args, "GET");
                gets.add(new SortPattern(args.copy(++i)));
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        return new SortRequest(by, sorts, descending, alphabetic, start, count, gets, store);
    }

    private static void requireAllKeys(CommandContext ctx, Args args, String option) {
        if (!ctx.access().readsAllKeys(args)) {
            throw new CommandException(
                    RespError.of(
                            "ERR "
                                    + option
                                    + " option of SORT denied due to insufficient ACL permissions."));
        }
    }

    /// {@return the same request with ALPHA in place of BY}
    SortRequest byElements() {
        return new SortRequest(null, true, descending, true, start, count, gets, storeArgument);
    }

    boolean stores() {
        return storeArgument != 0;
    }

    /// {@return the first place that LIMIT selects among so many elements}
    long first(long size) {
        return Math.clamp(start, 0, size);
    }

    /// {@return the place after the last one that LIMIT selects}
    long end(long size) {
        return count < 0 ? size : first(size) + Math.min(count, size - first(size));
    }
}
