// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

/// Why a user may not do something.
///
/// @param argument position of the key, channel or database; 0 when it is about the command itself
public record Denial(Reason reason, int argument) {
    /// From the least to the most specific.
    public enum Reason {
        DATABASE,
        COMMAND,
        KEY,
        CHANNEL,
        AUTH
    }

    static final Denial COMMAND = new Denial(Reason.COMMAND, 0);

    /// {@return the one that got further} That is what a user with several selectors is told.
    Denial closer(Denial other) {
        int order = other.reason.compareTo(reason);
        return order > 0 || (order == 0 && other.argument > argument) ? other : this;
    }
}
