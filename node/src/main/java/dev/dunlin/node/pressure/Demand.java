// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

/// What a client asks for.
///
/// @param bytes what it is about to allocate, at least
/// @param expectedBytes what should be free before it tries again; more than `bytes` if the end of its reply is unknown
/// @param inputBytes what its input will take in all; 0 unless the kind is [Kind#INPUT]
record Demand(Kind kind, long bytes, long expectedBytes, long inputBytes) {
    enum Kind {
        /// To run a command whose reply is short.
        SHORT,
        /// To run a script or a transaction, whose reply has an unknown size and cannot wait.
        RESERVE,
        /// Memory for a long reply.
        REPLY,
        /// Memory for the copies that EXEC makes in the data and the log.
        COPIES,
        /// Memory for a long request, a pipeline or the commands of a transaction.
        INPUT
    }

    static Demand of(Kind kind, long bytes) {
        return new Demand(kind, bytes, bytes, 0);
    }

    /// {@return whether it normally takes so little that it need not wait for earlier demands}
    boolean isQuick() {
        return kind == Kind.SHORT || kind == Kind.RESERVE;
    }

    /// {@return the size by which it counts as medium or long}
    long sizeBytes() {
        return Math.max(expectedBytes, inputBytes);
    }
}
