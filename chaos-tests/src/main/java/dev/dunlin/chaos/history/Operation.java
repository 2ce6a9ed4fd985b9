// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A client's operation: an invocation together with its outcome.
///
/// @param index index of the invocation
/// @param result null for nil, and unless the operation was acknowledged
/// @param invokeNs before the first byte was sent
/// @param completeNs after the reply was read; [#OPEN] when the outcome is unknown
/// @param kind OK, FAIL or INFO
/// @param position see [Event#position]
public record Operation(
        long index,
        int process,
        String workload,
        String function,
        String key,
        String argument,
        @Nullable String result,
        String node,
        long invokeNs,
        long completeNs,
        Event.Kind kind,
        int position) {
    /// The completion time of an operation that may still take effect.
    public static final long OPEN = Long.MAX_VALUE;

    /// {@return whether it was acknowledged}
    public boolean ok() {
        return kind == Event.Kind.OK;
    }

    /// {@return whether it may change data}
    public boolean write() {
        return !function.endsWith(Event.READ) && !function.equals(Event.WAIT);
    }

    /// {@return the value that a register's operation writes or reads}
    public @Nullable String value() {
        return write() ? argument : result;
    }

    /// {@return the hash tag that its key begins with, including the braces}
    public String tag() {
        return key.substring(0, key.indexOf('}') + 1);
    }

    /// {@return whether this operation was over before `other` began}
    public boolean precedes(Operation other) {
        return completeNs < other.invokeNs;
    }

    /// {@return the same operation with an unknown outcome}
    public Operation unknown() {
        return new Operation(
                index,
                process,
                workload,
                function,
                key,
                argument,
                null,
                node,
                invokeNs,
                OPEN,
                Event.Kind.INFO,
                position);
    }

    /// {@return the same operation with another time of invocation}
    public Operation invokedAt(long timeNs) {
        return new Operation(
                index,
                process,
                workload,
                function,
                key,
                argument,
                result,
                node,
                timeNs,
                completeNs,
                kind,
                position);
    }

    /// {@return one line for a report}
    public String describe() {
        String outcome = ok() ? Objects.requireNonNullElse(result, "nil") : kind.word();
        return String.format(
                Locale.ROOT,
                "%.3f s %s: %s %s %s -> %s",
                invokeNs / 1e9,
                node,
                function,
                key,
                argument,
                outcome);
    }
}
