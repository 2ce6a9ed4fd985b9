// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.node.command.args.Args;
import org.jspecify.annotations.Nullable;

/// What becomes of a deleted entry that consumer groups have delivered and not acknowledged.
enum References {
    /// Groups go on to list it as pending.
    KEEP,
    /// All groups forget it.
    DELETE,
    /// It is deleted only when no group has it pending, and all groups have read it.
    ACKNOWLEDGED;

    /// {@return the rule that this argument names, or null}
    static @Nullable References named(Args args, int argument) {
        if (args.is(argument, "keepref")) {
            return KEEP;
        }
        if (args.is(argument, "delref")) {
            return DELETE;
        }
        return args.is(argument, "acked") ? ACKNOWLEDGED : null;
    }
}
