// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.string.StringDigest;
import org.jspecify.annotations.Nullable;

/// A condition of SET and DELEX: compares a string with an argument, by value or by digest.
enum Comparison {
    IFEQ,
    IFNE,
    IFDEQ,
    IFDNE;

    private static final RespError BAD_DIGEST =
            RespError.of("ERR must be exactly 16 hexadecimal characters");

    /// {@return the comparison that this argument names, or null}
    static @Nullable Comparison named(Args args, int argument) {
        if (args.is(argument, "ifeq")) {
            return IFEQ;
        }
        if (args.is(argument, "ifne")) {
            return IFNE;
        }
        if (args.is(argument, "ifdeq")) {
            return IFDEQ;
        }
        return args.is(argument, "ifdne") ? IFDNE : null;
    }

    /// {@return whether the condition holds} A missing key differs from every value.
    ///
    /// @param ref the entry, or [CommandContext#MISSING]
    /// @param operand the argument with the value or the digest
    /// @throws CommandException when the entry is not a string, or the digest has the wrong length
    boolean holds(CommandContext ctx, int ref, Args args, int operand) {
        boolean same =
                ref != CommandContext.MISSING
                        && isSame(ctx.entry(ctx.requireString(ref)), args, operand);
        return same == (this == IFEQ || this == IFDEQ);
    }

    private boolean isSame(long entry, Args args, int operand) {
        if (this == IFEQ || this == IFNE) {
            return Entry.valueBytes(entry) == args.bytes(operand)
                    && Memory.equal(Entry.value(entry), args.address(operand), args.bytes(operand));
        }
        if (args.bytes(operand) != StringDigest.CHARS) {
            throw new CommandException(BAD_DIGEST);
        }
        return StringDigest.of(Entry.value(entry), Entry.valueBytes(entry))
                .equalsIgnoreCase(args.text(operand));
    }
}
