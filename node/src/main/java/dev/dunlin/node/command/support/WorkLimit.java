// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;

/// Refuses a command whose time is the product of two sizes that a client controls, such as one large key named a million times. Nothing can interrupt
/// a command, so it would stop the node for hours.
///
/// Thread: the node's loop.
public final class WorkLimit {
    /// A step is one lookup, or 64 bytes that are read in order. So many take from ten seconds to a few minutes.
    private static final double STEPS_MAX = 2e9;

    private static final int STEP_BYTES = 64;
    private static final long DRAWS_MAX = 1L << 24;

    private static final RespError TOO_MUCH =
            RespError.of(
                    "ERR the command would block the node for too long; split it into commands with fewer arguments");

    private WorkLimit() {}

    /// Called before anything is changed. What the primary has run is never refused.
    public static void requireSteps(CommandContext ctx, double steps) {
        CommandException.check(steps <= STEPS_MAX || ctx.client().fromPrimary(), TOO_MUCH);
    }

    /// Same, for a command that goes through so many bytes.
    public static void requireBytes(CommandContext ctx, double bytes) {
        requireSteps(ctx, bytes / STEP_BYTES);
    }

    /// Refuses too many random elements with repetitions, whose number the value does not limit.
    public static void requireDraws(long count) {
        CommandException.check(count <= DRAWS_MAX, RespError.VALUE_OUT_OF_RANGE);
    }
}
