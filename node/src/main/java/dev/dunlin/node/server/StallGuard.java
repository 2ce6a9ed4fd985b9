// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.engine.CommitTracker.Stall;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.KeyRouting;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// The part of [NodeGuards] for a lossless primary that cannot commit, for lack of copies or because its disk is stuck.
///
/// Writes are refused. A read that cannot show an uncommitted write runs, and its reply does not wait. Any other read waits for a limited
/// time, and is then refused.
///
/// Thread: owned by the node's loop.
final class StallGuard {
    private static final RespError DISK_STUCK =
            RespError.aofDiskError("the disk makes no progress");
    private static final RespError READ_LACKS_COPIES =
            RespError.of(
                    "NOREPLICAS The reply could show a write that has fewer than min-copies copies. Start a replica, or lower min-copies.");

    private final KeyRouting routing = new KeyRouting();
    private final NodeState state;

    StallGuard(NodeState state) {
        this.state = state;
    }

    boolean isStalled() {
        return state.inSync().stall() != Stall.NONE;
    }

    /// {@return why writes are refused, or null}
    @Nullable RespError writeRefusal() {
        return switch (state.inSync().stall()) {
            case NONE -> null;
            case COPIES -> RespError.NO_REPLICAS;
            case DISK -> DISK_STUCK;
        };
    }

    boolean mustWait(CommandContext ctx, Client client, Command command, Args args) {
        InSyncMember inSync = state.inSync();
        if (!isScreened(client, command)) {
            return false;
        }
        if (!inSync.screensReads()) {
            // The end of a wait that began now would depend on every write.
            return command.has(Flag.BLOCKING) || mayShowUncommitted(ctx, command, args);
        }
        return !inSync.hasTimedOut()
                && !routing.writes(client, command)
                && mayShowUncommitted(ctx, command, args);
    }

    /// {@return why a command that does not write is refused during a stall, or null}
    @Nullable RespError readRefusal(CommandContext ctx, Client client, Command command, Args args) {
        if (command.has(Flag.READONLY) && command.has(Flag.MAY_REPLICATE)) {
            // PFCOUNT logs the count that it caches.
            return writeRefusal();
        }
        if (!isScreened(client, command) || !mayShowUncommitted(ctx, command, args)) {
            return null;
        }
        if (state.inSync().stall() == Stall.COPIES) {
            return READ_LACKS_COPIES;
        }
        RespError diskError = state.writeError();
        return diskError != null ? diskError : DISK_STUCK;
    }

    private boolean isScreened(Client client, Command command) {
        return state.inSync().hasStalledWrites()
                && client.awaitsCommit()
                && command.showsData()
                && !command.has(Flag.PUBSUB);
    }

    private static boolean mayShowUncommitted(CommandContext ctx, Command command, Args args) {
        return ctx.shownWrites().last(command, args) != ReplyBarrier.NO_WRITE;
    }
}
