// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

/// One command of a simulated client.
///
/// @param argumentBytes the length of each argument of its request, which the node learns one at a time
/// @param shape which script or transaction it is
record Step(Kind kind, long requestBytes, long argumentBytes, long replyBytes, long shape) {
    private static final int SHORT_REQUEST_BYTES = 100;

    enum Kind {
        /// Knows the length of its reply beforehand, as GET does.
        GET,
        /// Learns it while it writes, as HGETALL does.
        SCAN,
        POP,
        SET,
        SCRIPT,
        QUEUED,
        EXEC
    }

    static Step replying(Kind kind, long replyBytes, long shape) {
        return new Step(kind, SHORT_REQUEST_BYTES, SHORT_REQUEST_BYTES, replyBytes, shape);
    }

    static Step sending(Kind kind, long requestBytes, long argumentBytes) {
        return new Step(kind, requestBytes, argumentBytes, 10, 0);
    }
}
