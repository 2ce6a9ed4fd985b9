// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.offheap.RegionFull;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deals with a command that has thrown something that no handler throws on purpose (ADR 34).
///
/// | The command | Outcome |
/// |---|---|
/// | has changed data | The node stops, because its replicas and files would lack half of a write. |
/// | is part of a transaction or script | That fails as a whole, by the same rules. |
/// | lacks memory, or has begun to wait | Its connection is closed. |
/// | comes from a primary | The replica repairs itself with a full sync. |
/// | any other | The client gets an error. |
///
/// Thread: owned by the node's loop.
final class InternalErrors {
    private static final Logger LOG = LoggerFactory.getLogger(InternalErrors.class);

    /// A client can repeat its command at will, so only one stack trace is logged in this time.
    private static final long LOG_MS = 10_000;

    private final CommandContext ctx;
    private long nextLogMs = Long.MIN_VALUE;

    InternalErrors(CommandContext ctx) {
        this.ctx = ctx;
    }

    /// Drops the effects of a failed command, or stops the node if the command has changed data.
    ///
    /// @param dirtyBefore [CommandContext#dirty] before the command
    /// @param changesBefore the store's count of changes before the command
    /// @throws Invariant.Broken if the node must stop
    void requireUnchanged(
            Client client, Command command, Throwable cause, long dirtyBefore, long changesBefore) {
        // Keys that have expired during the command are among the effects.
        boolean counted = ctx.dirty() != dirtyBefore || !ctx.effects().isEmpty();
        ctx.effects().clear();
        if (counted
                || cause instanceof RegionFull
                || (!client.fromPrimary() && ctx.keyspace().changes() != changesBefore)) {
            throw Invariant.broken(
                    "'" + command.name() + "' has failed after it changed data", cause);
        }
    }

    /// {@return whether the client of a command that has changed nothing can get an error, and go on}
    static boolean canAnswer(Client client, Throwable cause) {
        return !Invariant.isBroken(cause)
                && !(cause instanceof OutOfMemoryError)
                && !client.fromPrimary()
                && client.blocked() == null;
    }

    /// Counts and logs a failure.
    ///
    /// @return the reply
    RespError report(Client client, Command command, Throwable cause) {
        long total = ++ctx.services().stats().internalErrors;
        if (ctx.steadyMs() >= nextLogMs) {
            nextLogMs = ctx.steadyMs() + LOG_MS;
            LOG.error(
                    "command failed reason=internal_error command={} id={} total={}",
                    command.name(),
                    client.id(),
                    total,
                    cause);
        }
        return RespError.of(
                "ERR internal error in '"
                        + command.name()
                        + "'; no key was changed. Please report it with the node's log");
    }
}
