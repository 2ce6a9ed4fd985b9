// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.DataSetText;
import dev.dunlin.node.command.Reply;
import java.util.Map;
import java.util.function.Supplier;

/// A check has failed.
final class Violation extends AssertionError {

    /// Which check. A shrunk series must fail the same one.
    enum Kind {
        INTERNAL_ERROR,
        HANG,
        BYSTANDER,
        LEAK,
        REPLICA,
        DUMP_AND_RESTORE,
        AOF_REPLAY,
        RELOAD,
        SNAPSHOT,
        MIGRATION,
        REDIS_LOAD,
        UNCOMMITTED_READ;

        boolean loads() {
            return this == DUMP_AND_RESTORE
                    || this == AOF_REPLAY
                    || this == RELOAD
                    || this == SNAPSHOT;
        }

        void unless(boolean holds, Supplier<String> message) {
            if (!holds) {
                throw new Violation(this, message.get());
            }
        }

        void unlessOk(Reply reply) {
            unless(!reply.isError(), reply::text);
        }

        /// Compares two results of [Contents].
        void unlessEqual(Map<String, String> actual, Map<String, String> expected) {
            unless(
                    actual.equals(expected),
                    () -> String.join("", DataSetText.differences(actual, expected)));
        }
    }

    private final Kind kind;

    Violation(Kind kind, String message) {
        super(kind + ": " + message);
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }
}
