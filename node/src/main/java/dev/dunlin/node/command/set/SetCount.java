// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.collection.SetMember;
import dev.dunlin.store.value.collection.SetValue;
import java.util.List;
import java.util.function.Predicate;

/// The arguments of SINTERCARD, SUNIONCARD and SDIFFCARD, and counting up to their limit.
///
/// Thread: the node's loop.
record SetCount(int keys, long limit) {
    /// `numkeys key ...`
    static final KeySpec NUMBERED =
            new KeySpec(
                    List.of("RO", "access"),
                    new KeySpec.Begin.Index(1),
                    new KeySpec.Find.KeyNumber(0, 1, 1));

    private static final RespError NUMBER_OF_KEYS =
            RespError.of("ERR numkeys should be greater than 0");
    private static final RespError TOO_MANY_KEYS =
            RespError.of("ERR Number of keys can't be greater than number of args");
    private static final RespError NEGATIVE_LIMIT = RespError.of("ERR LIMIT can't be negative");

    private static final long NO_LIMIT = Long.MAX_VALUE;

    /// @param takesApprox whether APPROX is accepted; the count is exact with it too
    static SetCount parse(Args args, boolean takesApprox) {
        long keys = args.longAt(1, NUMBER_OF_KEYS);
        CommandException.check(keys >= 1, NUMBER_OF_KEYS);
        CommandException.check(keys <= args.count() - 2, TOO_MANY_KEYS);
        long limit = 0;
        for (int i = 2 + (int) keys; i < args.count(); i++) {
            if (args.is(i, "limit") && i + 1 < args.count()) {
                limit = args.longAt(++i, NEGATIVE_LIMIT);
                CommandException.check(limit >= 0, NEGATIVE_LIMIT);
            } else {
                CommandException.check(takesApprox && args.is(i, "approx"), RespError.SYNTAX);
            }
        }
        return new SetCount((int) keys, limit == 0 ? NO_LIMIT : limit);
    }

    /// See [SetAlgebra#sources].
    int[] sources(CommandContext ctx, Args args) {
        return SetAlgebra.sources(ctx, args, 2, keys);
    }

    /// {@return `before` plus the number of members that pass a test, up to the limit}
    long count(SetValue set, long before, Predicate<SetMember> test) {
        return before + set.count(limit - before, test);
    }
}
